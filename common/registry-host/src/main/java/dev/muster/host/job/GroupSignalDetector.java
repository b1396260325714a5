// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects signals that were sent to a whole group of processes, which neither Java nor a shell can tell from the signal itself. It runs
 * an idle helper process, the witness. Nobody has a reason to signal the witness by its id or its name, so a signal that kills it was
 * sent to a group. Not thread-safe.
 */
final class GroupSignalDetector implements AutoCloseable {
    /** Runs {@code cat}, which exits at EOF of its input and therefore does not outlive this process. */
    private static final List<String> COMMAND = HelperProcesses.bash("trap '' QUIT; exec cat", "witness", List.of());

    /**
     * For how long after the idle helper process has died of a signal that signal still counts as just received. The launcher and the JVM
     * both report the same signal within this time.
     */
    private static final Duration MEMORY = Duration.ofSeconds(1);

    private static final Duration STEP = Duration.ofMillis(2);
    private static final int STEPS = 100;

    private final List<String> command;

    /** For each exit code, when the idle helper process last exited with it, as {@link System#nanoTime}. */
    private final Map<Integer, Long> ends = new HashMap<>();

    private Process process;

    private GroupSignalDetector(List<String> command) {
        this.command = command;
        this.process = HelperProcesses.start(command);
    }

    /** Starts a detector for signals to the process group of the caller, such as Ctrl-C. */
    static GroupSignalDetector ofGroup() {
        return new GroupSignalDetector(COMMAND);
    }

    /**
     * Starts a detector for signals to all processes of a service, as systemd sends them. Its helper process runs in a new session, so
     * that signals to the caller's process group do not reach it.
     */
    static GroupSignalDetector ofAll() {
        return new GroupSignalDetector(HelperProcesses.inNewSession(COMMAND));
    }

    /** Returns whether this signal has just killed the idle helper process, which means that it was sent to the whole group. */
    boolean saw(String signal) {
        awaitEchoOrEnd();
        replaceIfEnded();
        Long end = ends.get(SignalCodes.exitCode(signal));
        return end != null && System.nanoTime() - end < MEMORY.toNanos();
    }

    void replaceIfEnded() {
        if (!process.isAlive()) {
            ends.put(process.exitValue(), System.nanoTime());
            process = HelperProcesses.start(command);
        }
    }

    /**
     * Sends a byte to the helper process, and waits briefly until the process echoes the byte or exits. On a heavily loaded host, a
     * signalled process may not have exited yet, but it no longer echoes.
     */
    private void awaitEchoOrEnd() {
        try {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            for (int step = 0; step < STEPS && !HelperProcesses.ends(process, STEP); step++) {
                if (process.getInputStream().available() > 0) {
                    var _ = process.getInputStream().read();
                    return;
                }
            }
        } catch (IOException ending) {
            HelperProcesses.ends(process, STEP.multipliedBy(STEPS));
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
