// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.cli.backup.BackupRound.Result;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Durations;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.host.StopSignal;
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
final class RegularBackups {
    /** While this process waits for the next backup, the computer can sleep, and its clock and the cluster can change. */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    /** How long an interrupted round may take to delete its temporary files. */
    private static final Duration CLEAN_UP_TIMEOUT = Duration.ofSeconds(5);

    private final Context context;
    private final MusterClient client;
    private final Path folder;
    private final BackupPlan plan;
    private final Duration roundTime;
    private final BackupRound round;
    private final RegularBackupRegistration registration;
    private final ExecutorService worker = Executors.newSingleThreadExecutor(task -> new Thread(task, "backup-round"));
    private Result last = new Result(Optional.empty(), 0, "");

    private RegularBackups(
            Context context,
            MusterClient client,
            Path folder,
            BackupPlan plan,
            Duration roundTime,
            BackupRound round,
            RegularBackupRegistration registration) {
        this.context = context;
        this.client = client;
        this.folder = folder;
        this.plan = plan;
        this.roundTime = roundTime;
        this.round = round;
        this.registration = registration;
    }

    /**
     * Saves backups until the user stops the command.
     *
     * @param roundTime after which time a round is reported as hanging
     * @throws CliException if another process has taken over the folder
     */
    static ExitCode run(Context context, MusterClient client, Path folder, BackupPlan plan, Duration roundTime) {
        try (RegularBackupRegistration registration =
                RegularBackupRegistration.announce(client, folder, plan.every())) {
            return new RegularBackups(
                            context,
                            client,
                            folder,
                            plan,
                            roundTime,
                            new BackupRound(context, client, folder, plan),
                            registration)
                    .run();
        }
    }

    private ExitCode run() {
        try {
            boolean isStopped = false;
            while (!isStopped) {
                isStopped = runRound();
            }
        } finally {
            endRound();
        }
        if (registration.replaced().isDone()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    folder
                            + ": another 'muster backup run' on this host uses the same folder, and has replaced this one"
                            + " (expected: one for each folder)");
        }
        return ExitCode.OK;
    }

    /** Runs a round and waits until the next one is due. Returns whether to stop. */
    private boolean runRound() {
        CompletableFuture<Result> result = CompletableFuture.supplyAsync(() -> round.run(Instant.now()), worker);
        if (!awaitStopOr(result, roundTime)) {
            String problem = "the backup still runs after " + Durations.human(roundTime)
                    + "; check whether the disk of this folder hangs";
            context.output().talk(now() + " " + problem);
            registration.report(new Result(last.newest(), last.foreign(), problem));
            awaitStopOr(result, StopSignal.UNLIMITED);
        }
        if (!result.isDone()) {
            return true;
        }
        last = result.join();
        registration.report(last);
        if (last.problem().isEmpty()) {
            return awaitNext();
        }
        context.output()
                .talk(now() + " failed, next attempt in " + Durations.rough(plan.retry()) + ": " + last.problem());
        return awaitStopOr(new CompletableFuture<>(), plan.retry());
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
