// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.process.CommandGroup;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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
                    + "number that is higher than that of every earlier holder. SIGINT, SIGTERM and SIGHUP are passed on.",
            "Exits with the code of the command, with 8 if another process holds the lock, and with 9 if the lock was lost: the "
                    + "command and everything it has started have then ended before another process could acquire the lock."
        })
final class LockCommand implements Callable<Integer> {
    /** The lock counts as lost after two thirds of the ttl. Half of the rest is for an orderly end of the command. */
    private static final int PARTS_FOR_THE_END = 6;

    /** How often in one ttl the deadline of the command is moved. */
    private static final int DEADLINES = 12;

    private static final int KILLED = 128 + 9;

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

    LockCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        CommandText.check(command);
        return context.callWithClient(client -> {
            try (MusterLock lock = acquire(client)) {
                return run(lock);
            }
        });
    }

    private MusterLock acquire(MusterClient client) {
        try {
            return client.lock(LockRequest.of(name).maxWait(wait).ttl(ttl));
        } catch (MusterException e) {
            throw e.reason() == MusterException.Reason.CONFLICT ? new CliException(ExitCode.LOCKED, e.detail(), e) : e;
        }
    }

    private int run(MusterLock lock) {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        CompletableFuture<CommandGroup> started = new CompletableFuture<>();
        // Before the command starts, so that no signal ends only this process.
        context.stop().passOn(signal -> {
            var unusedSignal = started.thenAccept(group -> group.signal(signal));
        });
        try (CommandGroup group = CommandGroup.start(
                command, environment(lock), lock.remainingTime().plus(timeForTheEnd()))) {
            started.complete(group);
            CompletableFuture<Integer> exitCode = group.exitCode();
            var unused = lock.onLost(() -> lost.complete(null));
            moveDeadline(group, lock, CompletableFuture.anyOf(exitCode, lost));
            if (exitCode.isDone() && (lock.isHeld() || exitCode.join() != KILLED)) {
                return exitCode.join();
            }
            group.signal("TERM");
            context.output().talk("the lock " + name + " is lost; the command is ended");
            group.ends(timeForTheEnd());
            return ExitCode.LOCK_LOST.number();
        }
    }

    private static Map<String, String> environment(MusterLock lock) {
        Map<String, String> environment = new HashMap<>(CommandText.localeOfCaller());
        environment.put("MUSTER_FENCING_TOKEN", Long.toString(lock.token()));
        return environment;
    }

    /** Keeps the deadline of the command shortly after the end of the lock, so that it also ends if this process is paused. */
    private void moveDeadline(CommandGroup group, MusterLock lock, CompletableFuture<Object> done) {
        long interval = ttl.dividedBy(DEADLINES).toNanos();
        for (Duration held = lock.remainingTime(); !held.isZero() && !done.isDone(); held = lock.remainingTime()) {
            group.killAfter(held.plus(timeForTheEnd()));
            CompletableFuture<Object> next =
                    new CompletableFuture<>().completeOnTimeout("", interval, TimeUnit.NANOSECONDS);
            CompletableFuture.anyOf(done, next).join();
        }
    }

    private Duration timeForTheEnd() {
        return ttl.dividedBy(PARTS_FOR_THE_END);
    }
}
