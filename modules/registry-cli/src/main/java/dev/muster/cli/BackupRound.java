// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.backup.BackupArchive;
import dev.muster.backup.BackupArchive.Entry;
import dev.muster.backup.BackupArchive.Whole;
import dev.muster.backup.BackupSummary;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.config.FileProblem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One round of regular backups: saves a backup if one is due, restores it on trial, reads all kept backups, hands the new one
 * to the program of the user, deletes old ones, and registers the new one as the last good backup. After a failure, the next
 * round continues where this one has stopped. Not thread-safe.
 */
final class BackupRound {
    private final Context context;
    private final MusterClient client;
    private final Path folder;
    private final BackupPlan plan;
    private final BackupArchive archive;
    private Optional<Whole> newest = Optional.empty();
    /** The last backup that this process has saved. */
    private @Nullable Entry saved;
    /** The backup that was restored on trial and handed to the program. */
    private @Nullable Entry completed;

    BackupRound(Context context, MusterClient client, Path folder, BackupPlan plan) {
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
     * @param problem why the round failed; empty if it succeeded
     */
    record Result(Optional<Whole> newest, String problem) {}

    /** Runs the round. Never throws, because the next round may succeed. */
    Result run(Instant now) {
        String problem = "";
        try {
            runSteps(now);
        } catch (IOException e) {
            problem = FileProblem.text(e);
        } catch (RuntimeException | OutOfMemoryError e) {
            problem = String.valueOf(ErrorMapper.toCliException(e).getMessage());
        }
        return new Result(newest, problem);
    }

    private void runSteps(Instant now) throws IOException {
        archive.deleteLeftovers();
        Whole current = current(now);
        boolean isNew = !current.entry().equals(completed);
        if (isNew) {
            archive.tryRestore(current);
            newest = Optional.of(current);
        }
        List<IOException> damaged = archive.problems();
        if (isNew) {
            // Also if an old backup is damaged, because copies elsewhere are then needed most.
            plan.program()
                    .ifPresent(program ->
                            BackupProgram.run(program, current.entry().file(), plan.programTime()));
            completed = current.entry();
        }
        if (!damaged.isEmpty()) {
            throw damage(damaged);
        }
        // The time of any other backup can come from a wrong clock, so that it is older than those that would be
        // deleted.
        if (current.entry().equals(saved)) {
            archive.keep(plan.keep(), current.entry());
        }
        client.writeDirect(Change.register(BackupInstance.last(folder, plan.every(), current)));
    }

    /** Returns the newest backup, which is saved now if the last one is too old. */
    private Whole current(Instant now) throws IOException {
        Optional<Whole> last = archive.newestWhole(now);
        if (last.isPresent()) {
            newest = last;
            if (plan.untilDue(last.get().entry().time(), now).compareTo(Duration.ZERO) > 0) {
                return last.get();
            }
        }
        Entry next = archive.next(now);
        BackupSummary summary = BackupCommand.save(context, client, next.file(), Consistency.LINEARIZABLE);
        saved = next;
        BackupCommand.showSaved(context.output(), next.file(), summary);
        return new Whole(next, summary);
    }

    private static CliException damage(List<IOException> damaged) {
        String others = damaged.size() == 1 ? "" : "; " + (damaged.size() - 1) + " more backups are damaged, too";
        return new CliException(
                ExitCode.BACKUP,
                FileProblem.text(damaged.get(0)) + others
                        + "; no old backup is deleted until you have removed what is damaged",
                damaged.get(0));
    }
}
