// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.backup.BackupArchive;
import dev.muster.backup.BackupArchive.Entry;
import dev.muster.backup.BackupArchive.Whole;
import dev.muster.backup.BackupSummary;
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
 * to the program of the user, and deletes old ones. After a failure, the next round continues where this one has
 * stopped. Not thread-safe.
 */
final class BackupRound {
    private final Context context;
    private final MusterClient client;
    private final BackupPlan plan;
    private final BackupArchive archive;
    private Optional<Whole> newest = Optional.empty();
    /** The backup that was restored on trial and handed to the program. */
    private @Nullable Entry completed;

    BackupRound(Context context, MusterClient client, Path folder, BackupPlan plan) {
        this.context = context;
        this.client = client;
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
        archive.keep(plan.keep());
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
        BackupSummary saved = BackupCommand.save(context, client, next.file(), Consistency.LINEARIZABLE);
        BackupCommand.showSaved(context.output(), next.file(), saved);
        return new Whole(next, saved);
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
