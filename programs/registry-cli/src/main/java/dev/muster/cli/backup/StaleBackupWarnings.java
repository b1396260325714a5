// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.client.BackupNeed;
import dev.muster.client.BackupNeeds;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.system.BackupCoverage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns of backups that lack a change of keyspaces, of the feature level or of access, by the rules of {@link BackupCoverage}. Stateless.
 *
 * <p>The warning changes no exit code. A node forgets the backups that it has sent when it restarts. A change that
 * cannot repeat numbers, such as an advance below the ceiling, is noticed only while it is among the last 10,000
 * events.
 */
public final class StaleBackupWarnings {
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
            return List.of("it is unknown whether the backups contain " + BackupCoverage.KEYSPACE_CHANGE
                    + "; run this again after correcting the cause: "
                    + e.detail());
        }
    }

    /**
     * Returns the warnings about changes of keyspaces or of the feature level. {@code needs} are the answers of the nodes of one epoch, and
     * {@code instances} are those of {@code muster/backup}.
     */
    static List<String> of(List<BackupNeed> needs, List<ServiceInstance> instances) {
        List<BackupCoverage.Report> reports = reports(instances);
        Optional<BackupNeed> newest = needs.stream()
                .max(Comparator.comparingLong(need -> need.position().revision()));
        if (newest.isEmpty()) {
            return List.of();
        }
        BackupNeed need = newest.get();
        return sentences(BackupCoverage.ofKeyspaces(
                new BackupCoverage.Need(need.revision(), need.exact(), need.fingerprint(), need.changed()),
                reports,
                needs.stream()
                        .map(node -> new BackupCoverage.Sent(node.sentRevision(), node.sentFingerprint()))
                        .toList()));
    }

    /** Like {@link #of}, for changes of access. */
    static List<String> ofAccess(List<BackupNeeds> needs, List<ServiceInstance> instances) {
        List<BackupCoverage.Report> reports = reports(instances);
        Optional<BackupNeeds.Access> newest = needs.stream()
                .flatMap(need -> need.access().stream())
                .max(Comparator.comparingLong(BackupNeeds.Access::revision));
        if (newest.isEmpty()) {
            return List.of();
        }
        return sentences(BackupCoverage.ofAccess(
                BackupCoverage.Need.ofAccess(
                        newest.get().revision(), newest.get().fingerprint()),
                reports));
    }

    private static List<BackupCoverage.Report> reports(List<ServiceInstance> instances) {
        return instances.stream()
                .map(instance -> new BackupCoverage.Report(instance.id(), instance.metadata()))
                .toList();
    }

    private static List<String> sentences(List<BackupCoverage.Gap> gaps) {
        return gaps.stream().map(gap -> gap.text() + "; " + gap.remedy()).toList();
    }
}
