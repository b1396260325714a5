// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A process that a test starts, with both output streams in a log. A wait that fails shows the end of the output. A
 * shutdown hook of the test JVM kills what still runs. Thread-safe.
 */
public final class Child implements AutoCloseable {
    private static final Duration SIGNAL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(3);
    private static final int SHOWN_CHARACTERS = 20_000;
    private static final Set<Child> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Child::killTree), "kill-children"));
    }

    private final String program;
    private final Process process;
    private final Path log;
    private final long logStart;
    private final @Nullable Duration lifetime;
    private final long started;

    private Child(Builder builder, Path log) throws IOException {
        this.log = log;
        program = builder.program;
        lifetime = builder.lifetime;
        logStart = Files.exists(log) ? Files.size(log) : 0;
        process = builder.settings
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        started = System.nanoTime();
    }

    /** Prepares a process. {@link Jvm} builds the command of a JVM. */
    public static Builder of(List<String> command) {
        return new Builder(command);
    }

    public static Builder of(String... command) {
        return of(List.of(command));
    }

    /** Returns the process, for example to find its children. */
    public Process process() {
        return process;
    }

    public long pid() {
        return process.pid();
    }

    /** Returns whether the process exists, paused or not. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the log. It also contains the output of earlier processes with the same log. */
    public Path log() {
        return log;
    }

    /** Returns the output of this process so far. */
    public String output() {
        try {
            byte[] all = Files.readAllBytes(log);
            int start = (int) Math.min(logStart, all.length);
            return new String(all, start, all.length - start, UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a line to the standard input. */
    public void send(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(describe("takes no input"), e);
        }
    }

    /** Waits until the output contains a match of the regular expression. A descendant may print it after the exit. */
    public void awaitOutput(String expression, Duration timeout) {
        Pattern pattern = Pattern.compile(expression, Pattern.MULTILINE);
        try {
            await().atMost(timeout)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> pattern.matcher(output()).find());
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(describe("did not print " + expression + " in " + timeout.toMillis() + " ms"), e);
        }
    }

    /** Waits up to three minutes until the process ends by itself, and fails unless the exit code is 0. */
    public void awaitSuccess() {
        int code = awaitExit().code();
        if (code != 0) {
            throw new AssertionError(describe("ended with " + code));
        }
    }

    /** Waits up to three minutes until the process ends by itself. */
    public Exit awaitExit() {
        return awaitExit(RUN_TIMEOUT);
    }

    /** Waits until the process ends by itself. After the timeout, kills it and fails. */
    public Exit awaitExit(Duration timeout) {
        return awaitExit(timeout, started);
    }

    private Exit awaitExit(Duration timeout, long since) {
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                killTree();
                throw new AssertionError(describe("did not end in " + timeout.toMillis() + " ms and was killed"));
            }
            RUNNING.remove(this);
            return new Exit(process.exitValue(), Duration.ofNanos(System.nanoTime() - since));
        } catch (InterruptedException e) {
            killTree();
            Thread.currentThread().interrupt();
            throw new IllegalStateException(describe("was killed, because the wait was interrupted"), e);
        }
    }

    /** Sends SIGTERM and waits for the end: for a minute, or for the {@link Builder#lifetime} if there is one. */
    public Exit stop() {
        long requested = System.nanoTime();
        process.destroy();
        return awaitExit(lifetime == null ? SIGNAL_TIMEOUT : lifetime, requested);
    }

    /** Sends SIGKILL and waits for the end. As in a crash, the descendants keep running. */
    public Exit kill() {
        long requested = System.nanoTime();
        process.destroyForcibly();
        return awaitExit(SIGNAL_TIMEOUT, requested);
    }

    /** Sends SIGSTOP and waits until the process is stopped. */
    public void pause() {
        signal("STOP");
        await("the process is paused, see " + log).atMost(SIGNAL_TIMEOUT).until(this::isPaused);
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    /** Returns whether the process is stopped by SIGSTOP. */
    public boolean isPaused() {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid()), "stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2) == 'T';
        } catch (IOException ended) {
            return false;
        }
    }

    /** Sends a signal by name, such as {@code HUP}. */
    public void signal(String name) {
        signal(name, pid());
    }

    /** Sends a signal to any process, and fails if it does not exist. */
    public static void signal(String name, long pid) {
        if (pid <= 0) {
            throw new AssertionError("pid: " + pid + " (expected: one process, not a group)");
        }
        Result kill = of("/bin/sh", "-c", "kill -s " + name + " " + pid).run();
        if (kill.code() != 0) {
            throw new AssertionError("SIG" + name + " to pid " + pid + " failed: " + kill.text());
        }
    }

    /** Kills the process and its descendants, and waits for the end of the process. */
    @Override
    public void close() {
        killTree();
        process.onExit().join();
        RUNNING.remove(this);
    }

    private void killTree() {
        List<ProcessHandle> descendants = isAlive() ? process.descendants().toList() : List.of();
        // "timeout" is left to end by itself, which shows that its program has ended and released its ports.
        if (lifetime == null || descendants.isEmpty()) {
            process.destroyForcibly();
        }
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private String describe(String problem) {
        String output = output();
        return program + " (pid " + pid() + ") " + problem + "; output in " + log + ":\n"
                + output.substring(Math.max(0, output.length() - SHOWN_CHARACTERS));
    }

    /**
     * How a command ended.
     *
     * @param code its exit code
     * @param text all that it printed, on either stream
     */
    public record Result(int code, String text) {
        public List<String> lines() {
            return text.lines().toList();
        }
    }

    /** The settings of a process. By default it has the folder and the variables of the test. Not thread-safe. */
    public static final class Builder {
        private final String program;
        private final ProcessBuilder settings;
        private @Nullable Duration lifetime;

        private Builder(List<String> command) {
            program = command.get(0);
            settings = new ProcessBuilder(new ArrayList<>(command));
        }

        /** Sets the working folder. */
        public Builder in(Path folder) {
            settings.directory(folder.toFile());
            return this;
        }

        /** Adds environment variables. */
        public Builder with(Map<String, String> variables) {
            settings.environment().putAll(variables);
            return this;
        }

        /** Removes the environment variables whose names match the regular expression. */
        public Builder without(String names) {
            settings.environment().keySet().removeIf(name -> name.matches(names));
            return this;
        }

        /** Makes the standard input empty. By default it stays open for {@link Child#send}. */
        public Builder noInput() {
            settings.redirectInput(new File("/dev/null"));
            return this;
        }

        /**
         * Ends the program after this time, even if the test JVM was killed. The child is then the command {@code
         * timeout}: {@link Child#stop} and {@link Child#close} reach the program, but SIGKILL and SIGSTOP do not.
         */
        public Builder lifetime(Duration longest) {
            lifetime = longest;
            settings.command().addAll(0, List.of("timeout", Long.toString(longest.toSeconds())));
            return this;
        }

        /** Starts a process, which appends its output to the log. */
        public Child start(Path log) {
            try {
                Child child = new Child(this, log);
                RUNNING.add(child);
                return child;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Runs the command for up to three minutes. */
        public Result run() {
            return run(RUN_TIMEOUT);
        }

        /** Runs the command to its end, without input. What it has started in the background keeps running. */
        public Result run(Duration timeout) {
            try {
                // A file, because a process in the background would hold a pipe open.
                Path log = File.createTempFile("child", ".log").toPath();
                try {
                    Child child = start(log);
                    child.process.getOutputStream().close();
                    return new Result(child.awaitExit(timeout).code(), child.output());
                } finally {
                    Files.delete(log);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /**
         * Runs the command for up to three minutes, and returns its output.
         *
         * @throws IllegalStateException if the exit code is not 0; contains the output
         */
        public String runOrFail() {
            Result result = run();
            if (result.code() != 0) {
                throw new IllegalStateException(settings.command() + " ended with " + result.code() + ": "
                        + result.text().strip());
            }
            return result.text();
        }
    }
}
