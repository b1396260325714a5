// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.backup;

import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.config.DurationText;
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
 * Implements {@code muster backup run}: runs a {@link BackupRound} whenever a backup is due, and reports the results, until
 * the user stops the command. Rounds run on a thread of their own, so that one that hangs is reported, too. Not
 * thread-safe.
 */
public final class RegularBackups {
    /** While this process waits for the next backup, the computer can sleep, and its clock and the cluster can change. */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    /** How long an interrupted round may take to delete its temporary files. */
    private static final Duration CLEAN_UP_TIMEOUT = Duration.ofSeconds(5);

    private final BackupContext context;
    private final MusterClient client;

    private final BackupPlan plan;
    private final Duration roundTime;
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
        this.round = new BackupRound(context, client, folder, plan);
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

    /** Says that a folder has this number of backups of other clusters or epochs. */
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
        CompletableFuture<Result> result = CompletableFuture.supplyAsync(() -> round.run(Instant.now()), worker);
        if (!awaitStopOr(result, roundTime)) {
            String problem = "the backup still runs after " + DurationText.human(roundTime)
                    + "; check whether the disk of this folder hangs";
            context.log(now() + " " + problem);
            registration.report(new Result(last.newest(), last.foreign(), problem));
            awaitStopOr(result, StopSignal.UNLIMITED);
        }
        if (!result.isDone()) {
            return true;
        }
        last = result.join();
        registration.report(last);
        if (last.problem().isEmpty()) {
            failuresInARow = 0;
            return awaitNext();
        }
        Duration pause = plan.retry(++failuresInARow);
        context.log(now() + " failed, next attempt in " + DurationText.rough(pause) + ": " + last.problem());
        return awaitStopOr(new CompletableFuture<>(), pause);
    }

    /** Waits until a backup is due, or the cluster has another epoch. Returns whether to stop. */
    private boolean awaitNext() {
        Duration left = untilNext();
        while (left.compareTo(Duration.ZERO) > 0) {
            Duration pause = left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL;
            // The client registers the folder anew when it moves to another cluster.
            CompletableFuture<Void> registered = registration.registered();
            if (awaitStopOr(registered, pause) && !registered.isDone()) {
                return true;
            }
            registration.forgetRegistered();
            left = hasOtherEpoch() ? Duration.ZERO : untilNext();
        }
        return false;
    }

    private boolean hasOtherEpoch() {
        try {
            long epochId = ClusterEpoch.ask(client);
            return last.newest()
                    .filter(newest -> newest.summary().epochId() == epochId)
                    .isEmpty();
        } catch (MusterException unknown) {
            // No backup could be saved either. The next check asks again, and the next round reports a failure.
            return false;
        }
    }

    private Duration untilNext() {
        return last.newest()
                .map(newest -> plan.untilDue(newest.entry().time(), Instant.now()))
                .orElse(Duration.ZERO);
    }

    /** Waits until the event, the user or another process ends the wait. Returns false after the timeout. */
    private boolean awaitStopOr(CompletableFuture<?> event, Duration timeout) {
        return context.stop().await(CompletableFuture.anyOf(event, registration.replaced()), timeout);
    }

    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }

    private void endRound() {
        worker.shutdownNow();
        try {
            var unused = worker.awaitTermination(CLEAN_UP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
