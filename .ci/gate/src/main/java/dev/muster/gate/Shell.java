// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs programs in a folder.
 *
 * @param variables added to the environment
 */
record Shell(Path folder, Map<String, String> variables) {
    private static final int TICKS_PER_SECOND = 100;

    /** The exit code of a program, and what it has printed on both outputs. */
    record Output(int code, String text) {}

    Shell with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(more);
        return new Shell(folder, all);
    }

    /** Runs a program that prints to the terminal. Returns whether it has ended with 0 within the limit. */
    boolean succeeds(List<String> command, Duration limit) {
        System.out.println("$ " + String.join(" ", command));
        return succeeds(start(command), limit);
    }

    Process start(List<String> command) {
        return start(builder(command).inheritIO());
    }

    /** Waits for a program. At the limit, ends it with all programs that it has started. */
    static boolean succeeds(Process process, Duration limit) {
        try {
            if (process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                return process.exitValue() == 0;
            }
            System.out.println("ci: no end within " + limit.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
        return false;
    }

    Output output(List<String> command) {
        Process process = start(builder(command).redirectErrorStream(true));
        try {
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Output(process.onExit().join().exitValue(), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the processor time of all programs that have ended. The fields are cutime and cstime of proc(5). */
    static long processorSeconds() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().putAll(variables);
        return builder;
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
