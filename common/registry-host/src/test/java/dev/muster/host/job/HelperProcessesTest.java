// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class HelperProcessesTest {
    /** Any output of the watchdog means that it has killed the job. */
    @Test
    void greetingOfAnSshLoginIsNoOutputOfAHelper(@TempDir Path home) throws IOException {
        Path greeting = Files.writeString(home.resolve(".bashrc"), "echo Welcome\n");
        ProcessBuilder helper = new ProcessBuilder(HelperProcesses.bash("printf %s \"$1\"", "helper", List.of("own")));
        helper.environment()
                .putAll(Map.of(
                        "HOME",
                        home.toString(),
                        "BASH_ENV",
                        greeting.toString(),
                        "SSH_CLIENT",
                        "10.0.0.1 1 22",
                        "SHLVL",
                        "0"));

        assertThat(helper.start().getInputStream()).hasContent("own");
    }
}
