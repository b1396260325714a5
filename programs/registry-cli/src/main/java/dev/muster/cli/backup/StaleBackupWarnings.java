// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.client.BackupNeed;
import dev.muster.client.BackupNeeds;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.BackupNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Warns of backups that lack a change of keyspaces, of the feature level or of access. Each folder with regular backups is judged by its own
 * report, because a restore takes the newest file of any one of them. Without such a folder, a followed backup is enough, or one that
 * a node has sent, and access is not judged: each cluster with TLS would have that warning from its start. Stateless.
 *
 * <p>The warning changes no exit code. A node forgets the backups that it has sent when it restarts. A change that
 * cannot repeat numbers, such as an advance below the ceiling, is noticed only while it is among the last 10,000
 * events.
 */
public final class StaleBackupWarnings {
    private static final String CHANGE = "the last change of keyspaces or of the feature level";
    private static final String RISK = ", so a restore can lose that change and issue numbers twice; ";
    private static final String UNKNOWN = "it is unknown whether the backups contain " + CHANGE;
    private static final String ACCESS = "the last change of access";
    private static final String SAVE_BY_HAND = "run 'muster backup save FILE' after such a change";
    private static final String SAVED_SOON = "'muster backup run' saves one within a minute, otherwise read its log";

    private StaleBackupWarnings() {}

    /** Returns the warnings, each with its remedy after a semicolon. {@code nodes} are the answers to the request for the status. */
    public static List<String> read(MusterClient client, List<NodeAnswer<NodeStatus>> nodes) {
        List<BackupNeeds> needs = new ArrayList<>();
        Optional<MusterException> failure = Optional.empty();
        for (NodeAnswer<NodeStatus> node : nodes) {
            try {
                if (node.answer().isPresent()) {
                    client.cluster().backupNeeds(node.endpoint()).ifPresent(needs::add);
                }
            } catch (MusterException e) {
                failure = Optional.of(e);
            }
        }
        try {
            if (needs.isEmpty() && failure.isPresent()) {
                throw failure.get();
            }
            if (needs.stream().anyMatch(BackupNeeds::temporary)) {
                return List.of();
            }
            RegisteredBackups.Listed listed = RegisteredBackups.list(client);
            needs.removeIf(need -> need.keyspaces().position().epochId() != listed.epochId());
            List<BackupNeed> keyspaces =
                    needs.stream().map(BackupNeeds::keyspaces).toList();
            return Stream.concat(
                            of(keyspaces, listed.instances()).stream(), ofAccess(needs, listed.instances()).stream())
                    .toList();
        } catch (MusterException e) {
            return List.of(UNKNOWN + "; run this again after correcting the cause: " + e.detail());
        }
    }

    /**
     * Returns the warnings about changes of keyspaces or of the feature level. {@code needs} are the answers of the nodes of one epoch, and
     * {@code instances} are those of {@code muster/backup}.
     */
    static List<String> of(List<BackupNeed> needs, List<ServiceInstance> instances) {
        Collection<ServiceInstance> regular = regular(instances);
        Optional<BackupNeed> newest = needs.stream()
                .max(Comparator.comparingLong(need -> need.position().revision()));
        if (newest.isEmpty()) {
            return regular.isEmpty()
                    ? List.of()
                    : List.of(UNKNOWN + ", because the nodes are older than 0.7.0; until they are upgraded, "
                            + SAVE_BY_HAND);
        }
        BackupNeed need = newest.get();
        if (!regular.isEmpty()) {
            return regular.stream()
                    .flatMap(folder -> warning(need, folder).stream())
                    .toList();
        }
        boolean isFollowed = instances.stream()
                .anyMatch(follower ->
                        !RegisteredBackups.isLast(follower) && need.isMetBy(revision(follower), OptionalLong.empty()));
        boolean isSent = needs.stream()
                .anyMatch(node -> need.isMetBy(node.sentRevision(), OptionalLong.of(node.sentFingerprint())));
        return !need.changed() || isFollowed || isSent
                ? List.of()
                : List.of("no backup is known to contain " + CHANGE + RISK
                        + "run 'muster backup save FILE', or let 'muster backup schedule' take care of it");
    }

    private static Optional<String> warning(BackupNeed need, ServiceInstance folder) {
        OptionalLong fingerprint = fingerprint(folder, BackupNames.FINGERPRINT);
        if (need.isMetBy(revision(folder), fingerprint) || (fingerprint.isEmpty() && !need.changed())) {
            return Optional.empty();
        }
        boolean isOldProgram = fingerprint.isEmpty() && revision(folder) > 0;
        return Optional.of(
                isOldProgram
                        ? "the newest backup in " + place(folder) + (need.exact() ? " lacks " : " may lack ") + CHANGE
                                + RISK
                                + "upgrade its 'muster backup run' to 0.7.0 or newer, and until then run 'muster backup save FILE'"
                        : "no backup in " + place(folder) + " contains " + CHANGE + " yet" + RISK + SAVED_SOON);
    }

    /** Like {@link #of}, for changes of access. A folder without any backup has a warning of its own. */
    static List<String> ofAccess(List<BackupNeeds> needs, List<ServiceInstance> instances) {
        List<ServiceInstance> folders = regular(instances).stream()
                .filter(folder -> revision(folder) > 0)
                .toList();
        Optional<BackupNeeds.Access> newest = needs.stream()
                .flatMap(need -> need.access().stream())
                .max(Comparator.comparingLong(BackupNeeds.Access::revision));
        if (newest.isEmpty()) {
            return folders.isEmpty() || needs.isEmpty()
                    ? List.of()
                    : List.of("it is unknown whether the backups contain " + ACCESS
                            + ", because the nodes are older than 0.8.0; until they are upgraded, " + SAVE_BY_HAND);
        }
        return folders.stream()
                .flatMap(folder -> accessWarning(newest.get(), folder).stream())
                .toList();
    }

    private static Optional<String> accessWarning(BackupNeeds.Access need, ServiceInstance folder) {
        OptionalLong fingerprint = fingerprint(folder, BackupNames.ACCESS);
        if (fingerprint.isEmpty()) {
            return Optional.of("the newest backup in " + place(folder) + " may lack " + ACCESS
                    + ", because its 'muster backup run' is older than 0.8.0; until it is upgraded, " + SAVE_BY_HAND);
        }
        return need.isMetBy(revision(folder), fingerprint.getAsLong())
                ? Optional.empty()
                : Optional.of("no backup in " + place(folder) + " contains " + ACCESS
                        + " yet, so a restore can undo that change; " + SAVED_SOON);
    }

    /** Returns the newest report of each folder with regular backups. */
    private static Collection<ServiceInstance> regular(List<ServiceInstance> instances) {
        Map<String, ServiceInstance> regular = new TreeMap<>();
        for (ServiceInstance instance : instances) {
            if (instance.metadata().containsKey(BackupNames.INTERVAL)) {
                regular.merge(place(instance), instance, (one, other) -> revision(other) > revision(one) ? other : one);
            }
        }
        return regular.values();
    }

    private static String place(ServiceInstance instance) {
        Map<String, String> metadata = instance.metadata();
        return metadata.getOrDefault(BackupNames.HOST, "") + ":" + metadata.getOrDefault(BackupNames.FOLDER, "");
    }

    private static long revision(ServiceInstance instance) {
        return RegisteredBackups.number(instance, BackupNames.REVISION);
    }

    /**
     * Parses a hexadecimal fingerprint; empty if it is missing or malformed. Anybody who may register this service can write any metadata.
     */
    private static OptionalLong fingerprint(ServiceInstance instance, String key) {
        String text = instance.metadata().getOrDefault(key, "");
        return text.matches("[0-9a-f]{1,16}")
                ? OptionalLong.of(Long.parseUnsignedLong(text, 16))
                : OptionalLong.empty();
    }
}
