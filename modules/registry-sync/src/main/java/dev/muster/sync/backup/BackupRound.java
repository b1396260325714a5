// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.backup.BackupArchive;
import dev.muster.backup.BackupArchive.Contents;
import dev.muster.backup.BackupArchive.Entry;
import dev.muster.backup.BackupArchive.Kind;
import dev.muster.backup.BackupArchive.Whole;
import dev.muster.client.BackupNeed;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.config.DurationText;
import dev.muster.config.FileProblem;
import dev.muster.host.job.JobException;
import dev.muster.host.job.TimedJob;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One round of regular backups: saves a backup if one is due or a change needs one, reads all kept backups, restores the new
 * one on trial, hands it to the program of the user, deletes old ones, and registers the new one as the last good backup. After a failure, the next
 * round continues where this one has stopped. Only backups of the current epoch of the cluster count. Not thread-safe.
 *
 * <p>After a failure no scheduled backup is deleted: a folder that grows is better than one without a good backup. Backups of other
 * epochs stay, so that a cluster that has lost its data does not replace them. The last good backup is an instance
 * without a lease, because the event log is too long to search for each {@code muster status}, and forgets.
 */
final class BackupRound {
    private final BackupContext context;
    private final MusterClient client;
    private final Path folder;
    private final BackupPlan plan;
    private final BackupArchive archive;
    private Optional<GoodBackups> newest = Optional.empty();
    /** The number of backups of other epochs in the folder. */
    private int foreign;
    /** The last backups that this process has saved. */
    private final Map<Kind, Entry> saved = new EnumMap<>(Kind.class);
    /** Those of the newest backups that were restored on trial and handed to the program. */
    private final Set<Entry> completed = new HashSet<>();

    BackupRound(BackupContext context, MusterClient client, Path folder, BackupPlan plan) {
        this.context = context;
        this.client = client;
        this.folder = folder;
        this.plan = plan;
        this.archive = new BackupArchive(folder);
    }

    /**
     * The result of a round.
     *
     * @param newest the newest good backups, if there are any
     * @param foreign the number of backups of other epochs in the folder
     * @param problem why the round failed; empty if it succeeded
     */
    record Result(Optional<GoodBackups> newest, int foreign, String problem) {}

    /**
     * Runs the round. Never throws, because the next round may succeed.
     *
     * @param need what the cluster has last asked for; empty if that is unknown
     */
    Result run(Instant now, Optional<BackupNeed> need) {
        String problem = "";
        try {
            runSteps(now, need);
        } catch (IOException e) {
            problem = context.describe(new UncheckedIOException(FileProblem.text(e), e));
        } catch (RuntimeException | OutOfMemoryError e) {
            problem = context.describe(e);
        }
        return new Result(newest, foreign, problem);
    }

    private void runSteps(Instant now, Optional<BackupNeed> need) throws IOException {
        long epochId = ClusterEpoch.ask(client);
        newest = newest.filter(backups -> backups.epochId() == epochId);
        archive.deleteLeftovers(epochId);
        GoodBackups current = current(epochId, now, need);
        Contents contents = archive.read();
        // Before any failure, because a flood of changes would otherwise fill the disk.
        if (current.afterChange().isPresent()) {
            keep(BackupPlan.KEPT_AFTER_CHANGES, current.afterChange().get(), epochId, contents);
        }
        completed.retainAll(current.all().stream().map(Whole::entry).toList());
        List<Whole> added = current.all().stream()
                .filter(backup -> !completed.contains(backup.entry()))
                .toList();
        for (Whole backup : added) {
            archive.tryRestore(backup);
        }
        newest = Optional.of(current);
        countForeign(contents, current.scheduled());
        for (Whole backup : added) {
            // Also if an old backup is damaged, because copies elsewhere are then needed most.
            plan.program().ifPresent(program -> handOver(program, backup.entry().file()));
            completed.add(backup.entry());
        }
        if (!contents.problems().isEmpty()) {
            throw damage(contents.problems());
        }
        keep(plan.keep(), current.scheduled(), epochId, contents);
        client.writeDirect(Change.register(BackupInstance.last(folder, plan.every(), current)));
    }

    /**
     * Only a backup that this process has saved replaces others. The time of any other backup can come from a wrong clock, so
     * that it is older than those that would be deleted. If the endpoints lead to two clusters, a backup is saved in each round, and
     * would soon replace all others.
     */
    private void keep(int count, Whole backup, long epochId, Contents contents) throws IOException {
        if (backup.entry().equals(saved.get(backup.entry().kind()))
                && backup.summary().epochId() == epochId) {
            archive.keep(count, backup, contents);
        }
    }

    private void handOver(Path program, Path backup) {
        int exitCode = TimedJob.run(List.of(program.toString(), backup.toString()), plan.programTime())
                .orElseThrow(() -> new JobException("--then " + program + ": killed, because it still ran after "
                        + DurationText.human(plan.programTime())
                        + "; see why it hangs, or let it copy in the background"));
        if (exitCode != 0) {
            throw new JobException("--then " + program + ": ended with " + exitCode
                    + " (expected: 0); the output of 'muster backup run' contains what it printed");
        }
    }

    private void countForeign(Contents contents, Whole own) {
        int count =
                contents.whole().size() - contents.of(own.summary().epochId()).size();
        if (count > 0 && count != foreign) {
            context.log("warning: " + folder + ": " + RegularBackups.foreignText(count)
                    + "; they are never deleted: see with 'muster backup inspect' whether the cluster has lost its"
                    + " data, and otherwise move them to another folder");
        }
        foreign = count;
    }

    /** Returns the newest backups of the epoch. Saves one if there is none, the last one is too old, or it lacks a change. */
    private GoodBackups current(long epochId, Instant now, Optional<BackupNeed> need) throws IOException {
        Optional<Whole> scheduled = archive.newestWhole(Kind.SCHEDULED, epochId, now);
        if (scheduled.isPresent()) {
            GoodBackups found = new GoodBackups(scheduled.get(), archive.newestWhole(Kind.AFTER_CHANGE, epochId, now));
            newest = Optional.of(found);
            if (plan.untilDue(scheduled.get().entry().time(), now).compareTo(Duration.ZERO) > 0) {
                return need.isPresent() && found.needAnother(need.get(), now)
                        ? new GoodBackups(scheduled.get(), Optional.of(save(Kind.AFTER_CHANGE, epochId, now)))
                        : found;
            }
        }
        return new GoodBackups(save(Kind.SCHEDULED, epochId, now), Optional.empty());
    }

    private Whole save(Kind kind, long epochId, Instant now) throws IOException {
        Whole added = archive.add(kind, epochId, now, file -> context.save(client, file));
        saved.put(kind, added.entry());
        context.saved(added.entry().file(), added.summary());
        return added;
    }

    private static UncheckedIOException damage(List<IOException> damaged) {
        String others = damaged.size() == 1 ? "" : "; " + (damaged.size() - 1) + " more backups are damaged, too";
        return new UncheckedIOException(
                FileProblem.text(damaged.get(0)) + others
                        + "; no old backup is deleted until you have removed what is damaged",
                damaged.get(0));
    }
}
