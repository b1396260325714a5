// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What hosts.sh finds out on a host about its node, with the node of a folder. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(180)
final class HostFactsIT {
    private static final Path HOME =
            Path.of(System.getProperty("muster.distribution")).toAbsolutePath();
    private static final String FUNCTIONS =
            Path.of("hosts/on-host-facts.sh").toAbsolutePath().toString();

    @TempDir
    private Path folder;

    @Test
    void nodeListensAtThePortThatItHasInPeers() throws Exception {
        int port = FreePorts.forNodes(3);
        configure(port);
        assertThat(state()).isEqualTo("none");

        Child node = Child.of(
                        HOME.resolve("bin/muster").toString(),
                        "server",
                        "--config",
                        settings().toString())
                .start(folder.resolve("node.log"));
        try {
            await().atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofMillis(250))
                    .until(() -> state().equals("listening"));

            configure(1);
            assertThat(state()).as("after a change of its port").isEqualTo("listening");
        } finally {
            node.stop();
        }
        assertThat(state()).isEqualTo("none");
    }

    private Path settings() {
        return folder.resolve("muster.yaml");
    }

    private void configure(int port) throws IOException {
        Files.writeString(settings(), """
                node: n2
                data: %s
                peers:
                  - n2=127.0.0.1:%d  # beta
                """.formatted(folder.resolve("data"), port));
    }

    private String state() throws IOException, InterruptedException {
        String script = "set -euo pipefail; settings=$0; source \"$1\"; node_state";
        Result result =
                Script.run(folder, Map.of(), "bash", "-c", script, settings().toString(), FUNCTIONS);
        assertThat(result.code()).as(result.text()).isZero();
        return result.text().strip();
    }
}
