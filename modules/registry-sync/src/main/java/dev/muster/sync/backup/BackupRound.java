// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.backup.BackupArchive;
import dev.muster.backup.BackupArchive.Contents;
import dev.muster.backup.BackupArchive.Entry;
import dev.muster.backup.BackupArchive.Whole;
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
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One round of regular backups: saves a backup if one is due, restores it on trial, reads all kept backups, hands the new one
 * to the program of the user, deletes old ones, and registers the new one as the last good backup. After a failure, the next
 * round continues where this one has stopped. Only backups of the current epoch of the cluster count. Not thread-safe.
 *
 * <p>After a failure nothing is deleted: a folder that grows is better than one without a good backup. Backups of other
 * epochs stay, so that a cluster that has lost its data does not replace them. The last good backup is an instance
 * without a lease, because the event log is too long to search for each {@code muster status}, and forgets.
 */
final class BackupRound {
    private final BackupContext context;
    private final MusterClient client;
    private final Path folder;
    private final BackupPlan plan;
    private final BackupArchive archive;
    private Optional<Whole> newest = Optional.empty();
    /** The number of backups of other epochs in the folder. */
    private int foreign;
    /** The last backup that this process has saved. */
    private @Nullable Entry saved;
    /** The backup that was restored on trial and handed to the program. */
    private @Nullable Entry completed;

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
     * @param newest the newest good backup, if there is one
     * @param foreign the number of backups of other epochs in the folder
     * @param problem why the round failed; empty if it succeeded
     */
    record Result(Optional<Whole> newest, int foreign, String problem) {}

    /** Runs the round. Never throws, because the next round may succeed. */
    Result run(Instant now) {
        String problem = "";
        try {
            runSteps(now);
        } catch (IOException e) {
            problem = context.describe(new UncheckedIOException(FileProblem.text(e), e));
        } catch (RuntimeException | OutOfMemoryError e) {
            problem = context.describe(e);
        }
        return new Result(newest, foreign, problem);
    }

    private void runSteps(Instant now) throws IOException {
        long epochId = ClusterEpoch.ask(client);
        newest = newest.filter(backup -> backup.summary().epochId() == epochId);
        archive.deleteLeftovers(epochId);
        Whole current = current(epochId, now);
        boolean isNew = !current.entry().equals(completed);
        if (isNew) {
            archive.tryRestore(current);
            newest = Optional.of(current);
        }
        Contents contents = archive.read();
        countForeign(contents, current);
        if (isNew) {
            // Also if an old backup is damaged, because copies elsewhere are then needed most.
            plan.program()
                    .ifPresent(program -> handOver(program, current.entry().file()));
            completed = current.entry();
        }
        if (!contents.problems().isEmpty()) {
            throw damage(contents.problems());
        }
        // The time of any other backup can come from a wrong clock, so that it is older than those that would be
        // deleted. If the endpoints lead to two clusters, a backup is saved in each round, and would soon replace all
        // others.
        if (current.entry().equals(saved) && current.summary().epochId() == epochId) {
            archive.keep(plan.keep(), current, contents);
        }
        client.writeDirect(Change.register(BackupInstance.last(folder, plan.every(), current)));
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

    /** Returns the newest backup of the epoch, which is saved now if there is none or the last one is too old. */
    private Whole current(long epochId, Instant now) throws IOException {
        Optional<Whole> last = archive.newestWhole(epochId, now);
        if (last.isPresent()) {
            newest = last;
            if (plan.untilDue(last.get().entry().time(), now).compareTo(Duration.ZERO) > 0) {
                return last.get();
            }
        }
        Whole added = archive.add(epochId, now, file -> context.save(client, file));
        saved = added.entry();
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
