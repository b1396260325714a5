// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts helper processes for what Java cannot do itself. Stateless. */
final class HelperProcesses {
    private static final boolean HAS_SETSID = Arrays.stream(
                    System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
            .anyMatch(folder -> new File(folder, "setsid").canExecute());

    private HelperProcesses() {}

    /**
     * Returns the command that runs a script. With {@code -p}, bash ignores the start-up file and the options in the environment.
     * {@code --norc} keeps bash from reading {@code .bashrc}, which it does when it runs as a remote command of ssh.
     */
    static List<String> bash(String script, String name, List<String> arguments) {
        return Stream.concat(Stream.of("bash", "--norc", "-pc", script, name), arguments.stream())
                .toList();
    }

    /** Returns whether {@link #inNewSession} has an effect. */
    static boolean hasSessions() {
        return HAS_SETSID;
    }

    /** Prefixes the command with {@code setsid}, if that is installed, so that signals to the caller's process group do not reach it. */
    static List<String> inNewSession(List<String> command) {
        return HAS_SETSID ? Stream.concat(Stream.of("setsid"), command.stream()).toList() : command;
    }

    /** Starts a program with pipes as its input and output. */
    static Process start(List<String> command) {
        return start(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD));
    }

    static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new JobException(
                    "cannot start a process: " + e.getMessage() + " (expected: bash and cat on the PATH)", e);
        }
    }

    /** Waits for the process to exit. Returns whether it did so within the timeout. */
    static boolean ends(Process process, Duration timeout) {
        try {
            return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
