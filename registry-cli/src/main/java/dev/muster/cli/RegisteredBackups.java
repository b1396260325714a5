// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.output.BackupLag;
import dev.muster.cli.output.BackupReport;
import dev.muster.cli.output.RegularBackup;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads what {@link BackupRegistration} and {@link RegularBackupRegistration} have registered. Stateless. */
final class RegisteredBackups {
    private RegisteredBackups() {}

    /** Returns a report about each registered backup, or an empty list if the registry cannot be read. */
    static List<BackupReport> reports(MusterClient client, List<NodeAnswer<NodeStatus>> nodes, Instant now) {
        long newest = nodes.stream()
                .flatMap(node -> node.answer().stream())
                .mapToLong(status -> status.position().revision())
                .max()
                .orElse(0);
        try {
            return client
                    .lookup(LookupQuery.of(BackupInstance.SERVICE)
                            .namespace(BackupInstance.NAMESPACE)
                            .withNotServing()
                            .consistency(Consistency.LOCAL))
                    .instances()
                    .stream()
                    .map(instance -> report(instance, newest, now))
                    .toList();
        } catch (MusterException unavailable) {
            return List.of();
        }
    }

    private static BackupReport report(ServiceInstance instance, long newest, Instant now) {
        BackupLag lag = lag(instance, newest);
        Map<String, String> metadata = instance.metadata();
        return parse(metadata, BackupInstance.INTERVAL, Duration::parse)
                .filter(BackupPlan::isInterval)
                .<BackupReport>map(interval -> {
                    Optional<Instant> lastGood = parse(metadata, BackupInstance.LAST_GOOD, Instant::parse);
                    Duration age = Duration.between(lastGood.orElse(now), now);
                    return new RegularBackup(
                            lag,
                            lastGood,
                            // The clocks of two hosts differ a little.
                            age.isNegative() ? Duration.ZERO : age,
                            interval,
                            metadata.getOrDefault(BackupInstance.PROBLEM, ""));
                })
                .orElse(lag);
    }

    private static BackupLag lag(ServiceInstance instance, long newest) {
        Map<String, String> metadata = instance.metadata();
        String revision = metadata.getOrDefault(BackupInstance.REVISION, "");
        long durable = revision.matches("[0-9]{1,18}") ? Long.parseLong(revision) : 0;
        // The update of the metadata creates a revision of its own, which does not count as missing.
        long ownUpdate = instance.listing().modifyRevision() > durable ? 1 : 0;
        return new BackupLag(
                metadata.getOrDefault(BackupInstance.HOST, ""),
                metadata.getOrDefault(BackupInstance.FOLDER, ""),
                durable,
                Math.max(0, newest - durable - ownUpdate),
                instance.status() == InstanceStatus.DOWN);
    }

    /** Anybody who may register this service can write anything into its metadata. */
    private static <T> Optional<T> parse(Map<String, String> metadata, String key, Function<String, T> parser) {
        try {
            return Optional.ofNullable(metadata.get(key)).map(parser);
        } catch (DateTimeException notOurs) {
            return Optional.empty();
        }
    }
}
