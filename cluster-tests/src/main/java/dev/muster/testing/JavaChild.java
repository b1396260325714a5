// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A JVM that a test starts, with the class path of the test or of another release. A shutdown hook of the test JVM
 * kills it. If the test JVM is killed itself, the next run in the same folder kills the process. Thread-safe.
 */
public final class JavaChild implements RunningNode {
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();
    private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly), "kill-children"));
    }

    private final String name;
    private final Process process;
    private final Path log;
    private final long logStart;
    private final Path pidFile;
    private final long started = System.nanoTime();

    private JavaChild(String name, Process process, Path log, long logStart, Path pidFile) {
        this.name = name;
        this.process = process;
        this.log = log;
        this.logStart = logStart;
        this.pidFile = pidFile;
    }

    /**
     * Starts the main method of a class. Appends its output to {@code name.log} in the folder.
     *
     * @param folder the folder for the log and the process id
     * @param name a name that is unique in the folder
     * @param mainClass the name of the class
     * @param arguments the arguments of the main method
     */
    public static JavaChild start(Path folder, String name, String mainClass, List<String> arguments) {
        return start(Release.current(), folder, name, mainClass, arguments);
    }

    /** Starts a class of this release. */
    public static JavaChild start(Release release, Path folder, String name, String mainClass, List<String> arguments) {
        return start(release, folder, name, mainClass, arguments, Map.of());
    }

    /** Starts a class with additional environment variables. */
    static JavaChild start(
            Release release,
            Path folder,
            String name,
            String mainClass,
            List<String> arguments,
            Map<String, String> environment) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(release.jvmOptions());
        command.add(mainClass);
        command.addAll(arguments);
        Path log = folder.resolve(name + ".log");
        Path pidFile = folder.resolve(name + ".pid");
        try {
            long logStart = Files.exists(log) ? Files.size(log) : 0;
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().putAll(environment);
            Process process = builder.start();
            RUNNING.add(process);
            Files.writeString(pidFile, identity(process.toHandle()));
            return new JavaChild(name, process, log, logStart, pidFile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Kills the processes that an earlier run left behind. The start time must match the recorded one, because process
     * ids are reused.
     */
    static void killLeftoverProcesses(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(f -> f.toString().endsWith(".pid")).toList()) {
                String identity = Files.readString(file);
                ProcessHandle.of(Long.parseLong(identity.split(" ", 2)[0]))
                        .filter(handle -> identity(handle).equals(identity))
                        .ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }

    public long pid() {
        return process.pid();
    }

    /** Returns whether the process exists, paused or not. */
    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGKILL and waits for the end. */
    @Override
    public Exit kill() {
        long requested = System.nanoTime();
        process.destroyForcibly();
        return awaitExit(END_TIMEOUT, requested);
    }

    /** Sends SIGTERM and waits for the end. After a minute, kills the process and fails. */
    @Override
    public Exit stop() {
        long requested = System.nanoTime();
        process.destroy();
        return awaitExit(END_TIMEOUT, requested);
    }

    /** Waits until the process ends by itself. After the timeout, kills the process and fails. */
    @Override
    public Exit awaitExit(Duration timeout) {
        return awaitExit(timeout, started);
    }

    /** Sends SIGSTOP and waits until the process is stopped. */
    public void pause() {
        signal("STOP");
        await(name + " is paused").atMost(END_TIMEOUT).until(this::isPaused);
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    /** Sends SIGQUIT, so that the JVM prints the stacks of its threads. Helps to analyse a failed test. */
    @Override
    public void printThreads() {
        if (isAlive() && !isPaused()) {
            signal("QUIT");
            await(name + " prints its threads")
                    .atMost(END_TIMEOUT)
                    .until(() -> !isAlive() || output().contains("JNI global refs"));
        }
    }

    /** Returns whether the process is stopped by SIGSTOP. */
    public boolean isPaused() {
        return state() == 'T';
    }

    /** Returns the log. It also contains the output of earlier processes with the same name. */
    @Override
    public Path log() {
        return log;
    }

    /** Returns the output of this process so far. */
    public String output() {
        try {
            byte[] all = Files.readAllBytes(log);
            int start = Math.toIntExact(logStart);
            return new String(all, start, all.length - start, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the output contains a match of the regular expression. */
    public void awaitOutput(String expression, Duration timeout) {
        Pattern pattern = Pattern.compile(expression, Pattern.MULTILINE);
        await(name + " prints " + expression + ", see " + log)
                .atMost(timeout)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> pattern.matcher(output()).find());
    }

    private Exit awaitExit(Duration timeout, long since) {
        try {
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(name + " (pid " + pid() + ") did not end within " + timeout.toMillis()
                        + " ms and was killed; see " + log);
            }
            RUNNING.remove(process);
            Files.deleteIfExists(pidFile);
            return new Exit(process.exitValue(), Duration.ofNanos(System.nanoTime() - since));
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + name + " ends", e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void signal(String signal) {
        try {
            int code = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid())
                    .inheritIO()
                    .start()
                    .waitFor();
            if (code != 0) {
                throw new AssertionError("SIG" + signal + " to " + name + " (pid " + pid() + ") failed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a signal was sent to " + name, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the state letter from {@code /proc/PID/stat}, or X if the process does not exist. */
    private char state() {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid()), "stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2);
        } catch (IOException e) {
            return 'X';
        }
    }

    private static String identity(ProcessHandle handle) {
        return handle.pid() + " "
                + handle.info().startInstant().map(Instant::toString).orElse("");
    }

    /** Writes a marker line to the log. */
    static void mark(Path log, String text) {
        try {
            Files.writeString(log, "---- " + text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
