// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs command lines in a directory.
 *
 * @param variables added to the environment
 * @param deadline the {@link System#nanoTime} at which a command is killed, and has failed
 */
record Shell(Path directory, Map<String, String> variables, long deadline) {
    /** The exit codes after SIGHUP, SIGINT and SIGTERM. */
    private static final Set<Integer> INTERRUPTED = Set.of(129, 130, 143);

    private static volatile boolean stopping;

    /** The exit code of a program, and what it has printed on both outputs. */
    record Output(int code, String text) {}

    Shell with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(more);
        return new Shell(directory, all, deadline);
    }

    /** Also puts the JDK on the path, where the launcher finds it in tests that remove {@code JAVA_HOME}. */
    Shell withJdk(String home) {
        String path = variables.getOrDefault("PATH", System.getenv("PATH"));
        return with(Map.of("JAVA_HOME", home, "PATH", home + "/bin:" + path));
    }

    Shell in(Path other) {
        return new Shell(other, variables, deadline);
    }

    /** Starts a command that prints to the terminal. The shell does not interpret the arguments. */
    Process start(String command, List<String> arguments) {
        System.out.println("$ " + command + " " + String.join(" ", arguments));
        return start(builder(command, arguments).inheritIO());
    }

    boolean succeeds(String command, List<String> arguments) {
        return succeeds(start(command, arguments));
    }

    /** Waits for a command. An interrupted command has neither passed nor failed, so it cancels the run. */
    boolean succeeds(Process process) {
        process.onExit()
                .completeOnTimeout(process, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join();
        if (process.isAlive()) {
            List<ProcessHandle> started = process.descendants().toList();
            process.destroyForcibly();
            started.forEach(ProcessHandle::destroyForcibly);
            throw new CancellationException("the time limit of the run is reached");
        } else if (stopping || INTERRUPTED.contains(process.exitValue())) {
            throw new CancellationException("the run was interrupted");
        }
        return process.exitValue() == 0;
    }

    Output output(String command, List<String> arguments) {
        Process process = start(builder(command, arguments).redirectErrorStream(true));
        String text = process.inputReader().lines().collect(Collectors.joining("\n"));
        return new Output(succeeds(process) ? 0 : process.exitValue(), text);
    }

    /** Stops all commands, because this program exits. */
    static void stopAll() {
        stopping = true;
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
    }

    static void delete(Path directory) {
        start(new ProcessBuilder("rm", "-rf", directory.toString()).inheritIO())
                .onExit()
                .join();
    }

    private ProcessBuilder builder(String command, List<String> arguments) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command + " \"$@\"", "ci");
        builder.command().addAll(arguments);
        builder.environment().putAll(variables);
        return builder.directory(directory.toFile());
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
