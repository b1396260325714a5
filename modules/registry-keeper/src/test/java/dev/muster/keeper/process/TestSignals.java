// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Sends signals with the builtin of the shell. Unlike {@link KillCommand}, it never gives up on a busy machine. */
public final class TestSignals {
    private TestSignals() {}

    /** Sends a signal by name, and fails if there is no such process. */
    public static void send(String name, long pid) {
        assertThat(pid).as("0 stands for all processes of this group").isPositive();
        try {
            Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " " + pid).start();
            assertThat(kill.onExit().join().exitValue())
                    .as("exit code of kill -s %s %s", name, pid)
                    .isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
