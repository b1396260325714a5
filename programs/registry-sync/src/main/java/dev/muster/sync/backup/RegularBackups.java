// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import static com.google.common.collect.Comparators.min;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.config.DurationText;
import dev.muster.host.Deadline;
import dev.muster.host.StopSignal;
import dev.muster.sync.backup.BackupRound.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@code muster backup run}: runs a {@link BackupRound} whenever a backup is due or a change needs one, and
 * reports the results, until the user stops the command. Rounds run on a thread of their own, so that one that hangs is reported, too. Not
 * thread-safe.
 *
 * <p>After a failure, the next attempt follows within 10 s, and the pause doubles up to ten minutes. A new cluster or
 * epoch is saved within a minute. Backups with a future time are neither counted nor deleted. At the time limit of
 * {@code --then}, the program is killed with all its children.
 *
 * <p>At most one backup after a change is saved in 30 s, and the last three are kept also after a failure. A change
 * that happened while the command was stopped is saved when it starts again. A running program of {@code --then} does
 * not delay such a backup. After a restore, the first backup counts as a scheduled one.
 */
public final class RegularBackups {
    /**
     * How often the epoch is checked between backups. During the wait, the machine can be suspended, and its clock and
     * the cluster can change.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    /** How long an interrupted round may take to delete its temporary files. */
    private static final Duration CLEAN_UP_TIMEOUT = Duration.ofSeconds(5);

    private final BackupContext context;
    private final MusterClient client;

    private final BackupPlan plan;
    private final Duration roundTime;
    /** Shared with the round. Only the round's thread may use it while a round runs. */
    private final ChangePoller changes;

    private final BackupRound round;
    private final RegularBackupRegistration registration;
    private final ExecutorService worker = Executors.newSingleThreadExecutor(task -> new Thread(task, "backup-round"));
    private Result last = new Result(Optional.empty(), 0, "");
    private int failuresInARow;

    private RegularBackups(
            BackupContext context,
            MusterClient client,
            Path folder,
            BackupPlan plan,
            Duration roundTime,
            RegularBackupRegistration registration) {
        this.context = context;
        this.client = client;

        this.plan = plan;
        this.roundTime = roundTime;
        this.changes = new ChangePoller(context, client);
        this.round = new BackupRound(context, client, folder, plan, changes, registration::reportSaved);
        this.registration = registration;
    }

    /**
     * Saves backups until the user stops the command.
     *
     * @param roundTime after which time a round is reported as hanging
     * @return false if another process has taken over the folder
     */
    public static boolean run(
            BackupContext context, MusterClient client, Path folder, BackupPlan plan, Duration roundTime) {
        try (RegularBackupRegistration registration =
                RegularBackupRegistration.announce(client, folder, plan.every())) {
            return new RegularBackups(context, client, folder, plan, roundTime, registration).run();
        }
    }

    /** Returns the message that a folder has this number of backups of other clusters or epochs. */
    public static String foreignText(long count) {
        return count == 1
                ? "1 backup of another cluster or epoch is there, too"
                : count + " backups of another cluster or epoch are there, too";
    }

    private boolean run() {
        try {
            boolean isStopped = false;
            while (!isStopped) {
                isStopped = runRound();
            }
        } finally {
            endRound();
        }
        return !registration.replaced().isDone();
    }

    /** Runs a round and waits until the next one is due. Returns whether to stop. */
    private boolean runRound() {
        CompletableFuture<Result> result = CompletableFuture.supplyAsync(round::run, worker);
        if (!awaitStopOr(result, roundTime)) {
            String problem = "the backup still runs after " + DurationText.human(roundTime)
                    + "; check whether the disk of this folder hangs"
                    + (plan.program().isPresent() ? ", or the program of --then is slow" : "");
            context.log(now() + " " + problem);
            registration.reportProblem(problem);
            awaitStopOr(result, StopSignal.UNLIMITED);
        }
        if (!result.isDone()) {
            return true;
        }
        last = result.join();
        registration.report(last);
        if (last.problem().isEmpty()) {
            failuresInARow = 0;
            if (round.isUnfinished()) {
                changes.poll();
                return false;
            }
            return awaitNext();
        }
        boolean hasFailedToSave = isChangeDue();
        Duration usual = plan.retry(++failuresInARow);
        Duration pause = hasFailedToSave ? min(usual, BackupPlan.CHANGE_GAP) : usual;
        context.log(now() + " failed, next attempt in " + DurationText.rough(pause) + ": " + last.problem());
        return awaitRetry(pause, hasFailedToSave);
    }

    /**
     * Waits for the retry after a failed round. A new change in the cluster ends the pause early, because a failing
     * {@code --then} program or a damaged old backup does not prevent saving it. A change that the round itself has
     * failed to save does not end the pause. Returns whether to stop.
     */
    private boolean awaitRetry(Duration pause, boolean hasFailedToSave) {
        Deadline retry = context.deadline(pause);
        while (!retry.isExpired() && (hasFailedToSave || !isChangeDue())) {
            if (awaitStopOr(new CompletableFuture<>(), retry.remaining(ChangePoller.INTERVAL))) {
                return true;
            }
            changes.poll();
        }
        return false;
    }

    /** Waits until a backup is due, a change needs one, or the cluster has another epoch. Returns whether to stop. */
    private boolean awaitNext() {
        Duration left = untilNext();
        Deadline epochCheck = context.deadline(CHECK_INTERVAL);
        while (left.compareTo(Duration.ZERO) > 0) {
            // Wake up when the folder is registered again, which the client does when it moves to another cluster.
            CompletableFuture<Void> registered = registration.registered();
            if (awaitStopOr(registered, min(left, ChangePoller.INTERVAL)) && !registered.isDone()) {
                return true;
            }
            changes.poll();
            if (registered.isDone() || epochCheck.isExpired() || changes.hasSeenOtherEpoch(last.newest())) {
                registration.forgetRegistered();
                epochCheck = context.deadline(CHECK_INTERVAL);
                if (hasOtherEpoch()) {
                    return false;
                }
            }
            left = isChangeDue() ? Duration.ZERO : untilNext();
        }
        return false;
    }

    private boolean isChangeDue() {
        return changes.isChangeDue(last.newest(), Instant.now());
    }

    private boolean isOfEpoch(long epochId) {
        return last.newest().filter(newest -> newest.epochId() == epochId).isPresent();
    }

    private boolean hasOtherEpoch() {
        try {
            return !isOfEpoch(ClusterEpoch.ask(client));
        } catch (MusterException unknown) {
            // Ignore the failure: no backup could be saved now either. The next check asks again, and the next round
            // reports a failure.
            return false;
        }
    }

    private Duration untilNext() {
        return last.newest()
                .map(newest -> plan.untilDue(newest.scheduled().entry().time(), Instant.now()))
                .orElse(Duration.ZERO);
    }

    /**
     * Waits until the event completes, the user stops the command, or another process takes over the folder. Returns
     * false after the timeout.
     */
    private boolean awaitStopOr(CompletableFuture<?> event, Duration timeout) {
        return context.stop().await(CompletableFuture.anyOf(event, registration.replaced()), timeout);
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }

    private void endRound() {
        worker.shutdownNow();
        try {
            var _ = worker.awaitTermination(CLEAN_UP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
