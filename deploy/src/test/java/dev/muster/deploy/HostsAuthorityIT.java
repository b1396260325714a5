// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** hosts.sh replaces the certificate authority of a cluster that serves. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(1_800)
final class HostsAuthorityIT {
    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        cluster.powerOn();
        cluster.plugIn();
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void certificatesOfTheFormerAuthorityLoseTheirAccessWhileWritesGoOn() throws Exception {
        cluster.succeeds("up");
        muster("tls", "add", "alice", "--dir", tls().toString());
        muster("access", "grant", "alice", "operator", "--endpoints", cluster.endpoints());
        muster("access", "certificate", "alice", "alice", "--endpoints", cluster.endpoints());
        Path copied = copyOf("alice");
        assertThat(statusWith(copied).code()).isZero();

        try (Writes writes = Writes.begin(rack, folder.resolve("authority"), cluster.endpoints())) {
            cluster.succeeds("renew", "--authority");
            assertThat(statusWith(copied).code())
                    .as("before clients have new certificates")
                    .isZero();
            assertThat(statusWith(copyOf("alice")).code()).as("with new ones").isZero();

            interrupt("renew", "--drop-old");
            cluster.succeeds("renew", "--drop-old");
            writes.end();
            writes.allAreAcknowledged();
            writes.areAllAt(cluster.endpoints());
        }
        assertThat(statusWith(copied).code()).as("the former certificate").isNotZero();
        assertThat(statusWith(copyOf("alice")).code()).isZero();

        Files.move(tls(), folder.resolve("lost"));
        cluster.succeeds("renew", "--authority");
        cluster.succeeds("renew", "--drop-old");
        cluster.upChangesNothing();
    }

    /** Ends hosts.sh when it has restarted a node. */
    private void interrupt(String command, String... options) throws Exception {
        Map<String, String> before = cluster.nodes();
        Process script = rack.startHosts(rack.programs(), cluster.words(command, options));
        await("a node is restarted")
                .atMost(RackCluster.SOON)
                .until(() -> before.entrySet().stream().anyMatch(node -> !rack.runs(node.getKey(), node.getValue())));
        List<ProcessHandle> connections = script.descendants().toList();
        script.destroyForcibly();
        connections.forEach(ProcessHandle::destroyForcibly);
    }

    private Path tls() {
        return folder.resolve("tls");
    }

    /** Returns a new folder with what a person gets. */
    private Path copyOf(String person) throws IOException {
        Path copy = Files.createTempDirectory(folder, person);
        for (String file : List.of("ca.pem", person + ".pem", person + "-key.pem")) {
            Files.copy(tls().resolve(file), copy.resolve(file));
        }
        return copy;
    }

    private Result statusWith(Path copy) throws IOException, InterruptedException {
        return rack.muster(
                "access",
                "ls",
                "--endpoints",
                cluster.endpoints(),
                "--cacert",
                copy.resolve("ca.pem").toString(),
                "--cert",
                copy.resolve("alice.pem").toString(),
                "--key",
                copy.resolve("alice-key.pem").toString());
    }

    private void muster(String... arguments) throws IOException, InterruptedException {
        Result result = rack.muster(arguments);
        assertThat(result.code()).as(result.text()).isZero();
    }
}
