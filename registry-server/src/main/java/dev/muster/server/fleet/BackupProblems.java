// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.config.system.BackupIntervals;
import dev.muster.config.system.BackupNames;
import dev.muster.config.system.SystemNames;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.problem.Causes;
import dev.muster.server.problem.ProblemList;
import dev.muster.v1.Instance;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import dev.muster.v1.Status;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Finds the registered backups that have ended, fail or are too old. Stateless. */
final class BackupProblems {
    static final ServiceName BACKUPS = ServiceName.of(SystemNames.NAMESPACE, BackupNames.SERVICE);
    private static final int MAX_VALUE_CHARS = 200;

    private BackupProblems() {}

    static List<Problem.Builder> of(VisibleFleet view) {
        Map<String, Instance> byId = new TreeMap<>();
        for (DecodedInstanceCache.Item item :
                view.mayRead(BACKUPS) ? view.items(BACKUPS) : List.<DecodedInstanceCache.Item>of()) {
            byId.put(item.instance().id(), item.instance().withoutMaintenance());
        }
        List<Problem.Builder> found = new ArrayList<>();
        byId.forEach((id, backup) -> {
            String process =
                    id.endsWith(BackupNames.LAST) ? id.substring(0, id.length() - BackupNames.LAST.length()) : id;
            String check = "check that it runs on " + value(backup, BackupNames.HOST) + ", and that its disk has room";
            if (!byId.containsKey(process)) {
                found.add(problem(view, process, backup, "has ended")
                        .setRemedy(
                                "start it, or forget the directory with 'muster services deregister --namespace muster backup/"
                                        + id + "'"));
            } else if (process.equals(id) && backup.getStatus() == Status.STATUS_DOWN) {
                String reason = value(backup, BackupNames.PROBLEM);
                found.add(problem(view, process, backup, reason.isEmpty() ? "is behind" : "fails: " + reason)
                        .setRemedy(check));
            } else if (process.equals(id)) {
                OptionalLong due = due(
                        backup.containsMetadata(BackupNames.LAST_GOOD)
                                ? backup
                                : byId.getOrDefault(id + BackupNames.LAST, backup));
                if (due.isPresent() && due.getAsLong() < view.journal().nowMillis()) {
                    found.add(problem(view, process, backup, "is too old")
                            .setSinceMillis(due.getAsLong())
                            .setRemedy(check));
                }
            }
        });
        return found;
    }

    private static Problem.Builder problem(VisibleFleet view, String process, Instance backup, String predicate) {
        return ProblemList.problem(
                        "backup/" + process, ProblemKind.PROBLEM_KIND_BACKUP, Severity.SEVERITY_WARNING, Causes.BACKUP)
                .setHost(value(backup, BackupNames.HOST))
                .setSinceMillis(view.lastChangeMillis(new InstanceName(BACKUPS, process)))
                .setText("the backup in " + value(backup, BackupNames.HOST) + ":" + value(backup, BackupNames.FOLDER)
                        + " " + predicate);
    }

    /** Returns when the newest regular backup becomes too old; empty if there is none, or the metadata is malformed. */
    private static OptionalLong due(Instance backup) {
        try {
            Duration interval = Duration.parse(value(backup, BackupNames.INTERVAL));
            return BackupIntervals.isValid(interval)
                    ? OptionalLong.of(Instant.parse(value(backup, BackupNames.LAST_GOOD))
                            .plus(BackupIntervals.maxAge(interval))
                            .toEpochMilli())
                    : OptionalLong.empty();
        } catch (DateTimeException | ArithmeticException malformed) {
            return OptionalLong.empty();
        }
    }

    private static String value(Instance backup, String key) {
        String value = backup.getMetadataOrDefault(key, "");
        return value.substring(0, Math.min(value.length(), MAX_VALUE_CHARS));
    }
}
