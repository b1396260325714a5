// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.config.DurationText;
import dev.muster.host.Deadline;
import dev.muster.host.job.HostJob;
import dev.muster.host.job.Starter;
import dev.muster.host.job.Supervisor;
import dev.muster.host.job.Supervisor.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster lock}: runs a command while this process holds a lock. */
@Command(
        name = "lock",
        header = "Runs a command while holding a lock.",
        customSynopsis = "muster lock [OPTIONS] NAME -- COMMAND [ARGUMENT...]",
        description = {
            "Only one process in the cluster can hold the lock. The command finds the fencing token in MUSTER_FENCING_TOKEN: a "
                    + "number that is higher than that of every earlier holder. The lock is held until the command and all "
                    + "processes that it has started have ended. SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1 and SIGUSR2 are "
                    + "passed on. Locks are global: --namespace does not separate them.",
            "Exits with the code of the command, with 8 if another process holds the lock, and with 9 if the lock was lost: the "
                    + "command and everything it has started have then ended before another process could acquire the lock. "
                    + "Processes of other users and in containers cannot be ended."
        })
final class LockCommand implements Callable<Integer> {
    /** The upper limit of {@code --ttl} and {@code --at-least}: the longest time that the registry keeps a lock after its process exits. */
    private static final Duration LONGEST_KEEPING = Duration.ofHours(1);

    private final Context context;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
    private String name = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The command and its arguments.")
    private List<String> command = List.of();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "0s",
            description = "How long to wait while another process holds the lock. Default: 0s")
    private Duration wait = Duration.ZERO;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            defaultValue = "15s",
            description =
                    "How long the registry keeps the lock after the last keep-alive of this process, 1s to 1h. Default: 15s")
    private Duration ttl = LockRequest.DEFAULT_TTL;

    @Option(
            names = "--at-least",
            paramLabel = "DURATION",
            defaultValue = "0s",
            description =
                    "The lock stays held for this time after the start of the command, up to 1h, also if the command "
                            + "ends earlier. With it, a job that cron starts on several hosts runs on one. Default: 0s")
    private Duration atLeast = Duration.ZERO;

    private int typedWords;

    LockCommand(Context context) {
        this.context = context;
    }

    /** Sets how many words at the end of the command to run came directly from the command line, and not from an {@code @FILE}. */
    void typedWords(int count) {
        typedWords = count;
    }

    @Override
    public Integer call() {
        if (atLeast.compareTo(LONGEST_KEEPING) > 0) {
            throw CliException.invalid("--at-least: " + DurationText.human(atLeast), "at most 1h");
        }
        if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(LONGEST_KEEPING) > 0) {
            throw CliException.invalid("--ttl: " + DurationText.human(ttl), "1s to 1h");
        }
        Starter starter = Starter.of(context.environment(), command, Math.min(typedWords, command.size()));
        LocksCommand.warnAboutNamespace(context);
        return context.callWithClient(client -> {
            ClusterAvailability.requireFittingTls(context.settings(), client);
            MusterLock lock = acquire(client);
            Deadline kept = context.deadline(atLeast);
            // After an exception, closing the client releases the lock.
            Outcome outcome = run(starter, lock);
            release(lock, outcome == Outcome.LOST ? Duration.ZERO : kept.remaining(atLeast));
            return switch (outcome) {
                case FINISHED -> starter.exitCode();
                case LOST -> ExitCode.LOCK_LOST.number();
                case ABANDONED -> ExitCode.ERROR.number();
            };
        });
    }

    private MusterLock acquire(MusterClient client) {
        try {
            return client.lock(LockRequest.of(name).maxWait(wait).ttl(ttl));
        } catch (MusterException e) {
            throw e.reason() == MusterException.Reason.CONFLICT ? new CliException(ExitCode.LOCKED, e.detail(), e) : e;
        }
    }

    private Outcome run(Starter starter, MusterLock lock) {
        Supervisor supervisor = new Supervisor(
                lock.name(), lock::remainingTime, ttl, System::nanoTime, context.console()::printMessage);
        try (HostJob job = new HostJob(starter, supervisor.limit())) {
            // Sets up signal forwarding before the command starts, so that no signal can terminate this process and
            // leave the command running.
            context.stop().passOn(job::signal);
            var _ = lock.onLost(job::wake);
            job.start(lock.token());
            return supervisor.supervise(job);
        }
    }

    private void release(MusterLock lock, Duration after) {
        if (after.isZero()) {
            lock.close();
            return;
        }
        try {
            lock.keepFor(after);
        } catch (MusterException e) {
            // Only warns: the command has done its work, so its exit code is kept.
            context.console()
                    .printMessage(
                            "warning: the lock " + name + " may be free before the time of --at-least: " + e.detail());
        }
    }
}
