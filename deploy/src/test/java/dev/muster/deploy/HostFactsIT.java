// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.host.layout.HostFile;
import dev.muster.hosts.local.ConditionPoller;
import dev.muster.hosts.local.HostSystem;
import dev.muster.hosts.local.LocalHost;
import dev.muster.hosts.local.Reply;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
        return HostFile.SETTINGS.below(folder);
    }

    private void configure(int port) throws IOException {
        Files.createDirectories(settings().getParent());
        Files.writeString(settings(), """
                node: n2
                data: %s
                peers:
                  - n2=127.0.0.1:%d  # beta
                """.formatted(folder.resolve("data"), port));
    }

    private String state() throws IOException {
        List<String> facts = new ArrayList<>();
        Reply reply = new Reply() {
            @Override
            public void output(String line) {
                facts.add(line);
            }

            @Override
            public void error(String line) {
                throw new AssertionError(line);
            }
        };
        new LocalHost(new HostSystem(folder, System.getenv(), ConditionPoller.REAL), "", reply)
                .survey()
                .all(List.of(), List.of());
        return facts.get(facts.size() - 1).replace("state ", "");
    }
}
