// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class KillCommandTest {
    private static final int KILLED_BY_TERM = 128 + 15;

    /** Sends SIGTERM to the process whose id is the argument. */
    public static void main(String[] arguments) throws IOException {
        KillCommand.send("TERM", Long.parseLong(arguments[0]));
    }

    @Test
    void signalsAreSentWhereTheProgramKillIsMissing() throws Exception {
        Process target = new ProcessBuilder("/bin/sleep", "1000").start();
        try {
            ProcessBuilder sender = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            KillCommandTest.class.getName(),
                            Long.toString(target.pid()))
                    .inheritIO();
            sender.environment().put("PATH", "/nowhere");

            assertThat(sender.start().waitFor()).isZero();
            assertThat(target.waitFor(20, TimeUnit.SECONDS)).isTrue();
            assertThat(target.exitValue()).isEqualTo(KILLED_BY_TERM);
        } finally {
            target.destroyForcibly();
        }
    }
}
