// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.config.system.BackupCoverage;
import dev.muster.core.CriticalChanges;
import dev.muster.server.problem.Causes;
import dev.muster.server.problem.ProblemList;
import dev.muster.v1.BackupNeed;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the backups that lack a change which a restore must not undo, by the rules of {@link BackupCoverage}. Stateless. */
final class StaleBackupProblems {
    /** For this time after a change, its absence is only a note: {@code muster backup run} needs up to a minute to save it. */
    private static final Duration SAVING_TIME = Duration.ofMinutes(2);

    private StaleBackupProblems() {}

    /** Returns the problems. {@code sent} has the newest backup that each member has sent; if it is empty, a missing backup is not reported. */
    static List<Problem.Builder> of(VisibleFleet view, List<BackupCoverage.Sent> sent) {
        if (!view.mayRead(BackupProblems.BACKUPS)) {
            return List.of();
        }
        List<BackupCoverage.Report> reports = view.items(BackupProblems.BACKUPS).stream()
                .map(item -> new BackupCoverage.Report(
                        item.instance().id(), item.instance().toInstance().getMetadataMap()))
                .toList();
        BackupNeed need = CriticalChanges.need(view.state());
        BackupCoverage.Need keyspaces =
                new BackupCoverage.Need(need.getRevision(), need.getExact(), need.getFingerprint(), need.getChanged());
        BackupCoverage.Need access = BackupCoverage.Need.ofAccess(
                need.getAccess().getRevision(), need.getAccess().getFingerprint());
        List<BackupCoverage.Gap> ofKeyspaces = BackupCoverage.ofKeyspaces(keyspaces, reports, sent).stream()
                .filter(gap -> gap.reason() != BackupCoverage.Reason.NO_BACKUP || !sent.isEmpty())
                .toList();
        List<BackupCoverage.Gap> ofAccess = BackupCoverage.ofAccess(access, reports);
        if (ofKeyspaces.isEmpty() && ofAccess.isEmpty()) {
            return List.of();
        }
        NavigableMap<Long, Long> times = CriticalChanges.timesByRevision(view.state());
        return Stream.concat(
                        ofKeyspaces.stream().map(gap -> describe(view, "keyspaces", gap, times)),
                        ofAccess.stream().map(gap -> describe(view, "access", gap, times)))
                .toList();
    }

    private static Problem.Builder describe(
            VisibleFleet view, String change, BackupCoverage.Gap gap, NavigableMap<Long, Long> changeTimes) {
        long saved = gap.directory().map(BackupCoverage.Report::revision).orElse(0L);
        Optional<Long> since =
                Optional.ofNullable(changeTimes.higherEntry(saved)).map(Map.Entry::getValue);
        boolean isExpected = switch (gap.reason()) {
            case BEHIND -> since.isPresent() && view.journal().nowMillis() - since.get() < SAVING_TIME.toMillis();
            case OLD_PROGRAM -> true;
            case NO_BACKUP -> false;
        };
        return ProblemList.problem(
                        "stale-backup/" + change + "/"
                                + gap.directory()
                                        .map(BackupCoverage.Report::place)
                                        .orElse(""),
                        ProblemKind.PROBLEM_KIND_BACKUP,
                        isExpected ? Severity.SEVERITY_NOTE : Severity.SEVERITY_WARNING,
                        Causes.BACKUP)
                .setHost(gap.directory().map(BackupCoverage.Report::host).orElse(""))
                .setSinceMillis(since.orElse(view.journal().coverage().getFromMillis()))
                .setText(gap.text())
                .setRemedy(gap.remedy());
    }
}
