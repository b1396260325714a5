// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.DevelopmentNode;
import dev.muster.cli.output.BackupLag;
import dev.muster.cli.output.BackupReport;
import dev.muster.cli.output.BackupReports;
import dev.muster.cli.output.EndedFollower;
import dev.muster.cli.output.RegularBackup;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.DurationText;
import dev.muster.config.system.BackupIntervals;
import dev.muster.config.system.BackupNames;
import dev.muster.config.system.SystemNames;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads what {@code muster backup follow} and {@code muster backup run} have registered. Stateless. */
public final class RegisteredBackups {
    private RegisteredBackups() {}

    /** Returns a report about each registered backup, or the reason why the registry cannot be read. */
    public static BackupReports reports(MusterClient client, List<NodeAnswer<NodeStatus>> nodes, Instant now) {
        if (ClusterAvailability.isUnreachable(nodes)) {
            return BackupReports.UNREACHABLE;
        }
        try {
            List<BackupReport> known = reports(list(client).instances(), nodes, now);
            return new BackupReports(known, "", !known.isEmpty() || !DevelopmentNode.isAt(client.cluster()));
        } catch (MusterException e) {
            return new BackupReports(List.of(), e.detail());
        }
    }

    private static List<BackupReport> reports(
            List<ServiceInstance> all, List<NodeAnswer<NodeStatus>> nodes, Instant now) {
        long newest = nodes.stream()
                .flatMap(node -> node.answer().stream())
                .mapToLong(status -> status.position().revision())
                .max()
                .orElse(0);
        Map<String, ServiceInstance> byId = new HashMap<>();
        all.forEach(instance -> byId.put(instance.id(), instance));
        return all.stream()
                .filter(instance -> !isLast(instance) || !byId.containsKey(processId(instance)))
                .map(instance ->
                        report(instance, byId.getOrDefault(instance.id() + BackupNames.LAST, instance), newest, now))
                .toList();
    }

    /**
     * The instances that backup processes have registered, and the cluster's current epoch. Details of backups of other epochs have
     * been removed from them.
     */
    record Listed(long epochId, List<ServiceInstance> instances) {}

    static Listed list(MusterClient client) {
        LookupResult found = client.lookup(LookupQuery.of(BackupNames.SERVICE)
                .namespace(SystemNames.NAMESPACE)
                .withNotServing()
                .consistency(Consistency.LOCAL));
        String epoch = Long.toHexString(found.position().epochId());
        return new Listed(
                found.position().epochId(),
                found.instances().stream()
                        .map(instance -> within(epoch, instance))
                        .toList());
    }

    /**
     * Removes the backup details from an instance of another epoch. A restored cluster inherits the instances of the former cluster, but
     * their backups are not its own.
     */
    private static ServiceInstance within(String epoch, ServiceInstance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        if (metadata.getOrDefault(BackupNames.EPOCH, epoch).equals(epoch)) {
            return instance;
        }
        metadata.remove(BackupNames.LAST_GOOD);
        metadata.remove(BackupNames.REVISION);
        metadata.remove(BackupNames.FINGERPRINT);
        metadata.remove(BackupNames.ACCESS);
        return instance.metadata(metadata);
    }

    private static boolean isLast(ServiceInstance instance) {
        return instance.id().endsWith(BackupNames.LAST);
    }

    private static String processId(ServiceInstance last) {
        return last.id().substring(0, last.id().length() - BackupNames.LAST.length());
    }

    /**
     * Builds the report of one backup. {@code last} is the instance that stays registered after a backup process has ended; it
     * supplies the time of the last good backup if the running process has not found one yet.
     */
    private static BackupReport report(ServiceInstance instance, ServiceInstance last, long newest, Instant now) {
        BackupLag lag = lag(instance, newest);
        Optional<Duration> interval = parse(instance.metadata(), BackupNames.INTERVAL, Duration::parse)
                .filter(BackupIntervals::isValid);
        if (interval.isEmpty()) {
            return isLast(instance) ? new EndedFollower(lag, ended("follow", instance)) : lag;
        }
        Optional<Instant> lastGood = lastGood(instance).or(() -> lastGood(last));
        // A time in the future counts as now, because of clock skew between hosts.
        Duration age = Duration.between(lastGood.filter(now::isAfter).orElse(now), now);
        String problem = problem(instance, interval.get(), age);
        return new RegularBackup(
                new BackupLag(lag.host(), lag.folder(), lag.revision(), lag.behind(), !problem.isEmpty()),
                lastGood,
                age,
                interval.get(),
                number(instance, BackupNames.FOREIGN),
                problem);
    }

    private static Optional<Instant> lastGood(ServiceInstance instance) {
        return parse(instance.metadata(), BackupNames.LAST_GOOD, Instant::parse);
    }

    private static String problem(ServiceInstance instance, Duration interval, Duration age) {
        if (isLast(instance)) {
            return ended("run", instance);
        }
        String reported = instance.metadata().getOrDefault(BackupNames.PROBLEM, "");
        return reported.isEmpty() && age.compareTo(BackupIntervals.maxAge(interval)) > 0
                ? "too old (expected: one every " + DurationText.rough(interval) + ")"
                : reported;
    }

    private static String ended(String command, ServiceInstance last) {
        return "'muster backup " + command
                + "' has ended (start it, or forget the folder with 'muster services deregister" + " --namespace "
                + last.namespace() + " " + last.service() + "/" + last.id() + "')";
    }

    private static BackupLag lag(ServiceInstance instance, long newest) {
        Map<String, String> metadata = instance.metadata();
        long durable = number(instance, BackupNames.REVISION);
        // Publishing the backup's revision in the metadata creates a revision itself, which does not count as lag.
        long ownUpdate = instance.listing().modifyRevision() > durable ? 1 : 0;
        return new BackupLag(
                metadata.getOrDefault(BackupNames.HOST, ""),
                metadata.getOrDefault(BackupNames.FOLDER, ""),
                durable,
                Math.max(0, newest - durable - ownUpdate),
                instance.status() == InstanceStatus.DOWN);
    }

    private static long number(ServiceInstance instance, String key) {
        String text = instance.metadata().getOrDefault(key, "");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    /** Parses a metadata value; empty if it is missing or malformed. Anybody who may register this service can write any metadata. */
    private static <T> Optional<T> parse(Map<String, String> metadata, String key, Function<String, T> parser) {
        try {
            return Optional.ofNullable(metadata.get(key)).map(parser);
        } catch (DateTimeException notOurs) {
            return Optional.empty();
        }
    }
}
