// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A command with everything that it starts: a process group of its own. The group ends with this object, and also if this process is
 * killed. Thread-safe.
 *
 * <p>A small shell script, the guard, sends the signals to the group, since Java can only reach single processes. When its input ends,
 * for whatever reason, it kills the group and waits for its end, for at most a second: the first process of a container may never
 * collect processes that have ended.
 */
final class CommandGroup implements AutoCloseable {
    private static final String GUARD = """
            exec 2>/dev/null
            while read -r signal; do kill -s "$signal" -- "-$0"; done
            kill -s KILL -- "-$0"
            tries=0
            while [ $tries -lt 100 ] && kill -s 0 -- "-$0"; do sleep 0.01; tries=$((tries + 1)); done
            """;

    private final Process command;
    private final Process guard;

    private CommandGroup(Process command, Process guard) {
        this.command = command;
        this.guard = guard;
    }

    /** Starts the command. It inherits the standard streams of this process. */
    static CommandGroup start(List<String> command, Map<String, String> environment) {
        try {
            ProcessBuilder builder = inNewGroup(command).inheritIO();
            builder.environment().putAll(environment);
            Process started = builder.start();
            return new CommandGroup(
                    started,
                    inNewGroup(List.of("sh", "-c", GUARD, Long.toString(started.pid())))
                            .start());
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.ERROR,
                    "the command cannot be started: " + e.getMessage() + "; see that setsid is installed",
                    e);
        }
    }

    /** A new session has a new process group, whose number is that of its first process. */
    private static ProcessBuilder inNewGroup(List<String> command) {
        return new ProcessBuilder(
                Stream.concat(Stream.of("setsid"), command.stream()).toList());
    }

    /** Completes with the exit code of the command; 128 and the number of the signal if one has ended it. */
    CompletableFuture<Integer> exitCode() {
        return command.onExit().thenApply(Process::exitValue);
    }

    /** Sends a signal to all processes of the group. */
    synchronized void signal(String name) {
        try {
            guard.getOutputStream().write((name + "\n").getBytes(StandardCharsets.US_ASCII));
            guard.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the guard of the command has ended", e);
        }
    }

    /** Returns whether the command ends within this time. */
    boolean ends(Duration timeout) {
        try {
            return command.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Kills what is left of the group. Returns when nothing of it runs. */
    @Override
    public void close() {
        try {
            guard.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException("the guard of the command has ended", e);
        } finally {
            guard.onExit().join();
            command.onExit().join();
        }
    }
}
