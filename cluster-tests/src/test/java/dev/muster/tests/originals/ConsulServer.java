// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** One server of Consul, on loopback. It joins nobody, serves no DNS, and does not look for updates. */
final class ConsulServer implements AutoCloseable {
    /** The name of its node. */
    static final String NODE = "original";

    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private final URI address;
    private final Path log;
    private final Child process;

    /** Starts the server, and does not wait for it. Skips the test if the program is missing. */
    ConsulServer(Path folder) throws IOException {
        Path program = Programs.find("consul");
        address = URI.create("http://127.0.0.1:" + FreePorts.next());
        log = folder.resolve("consul.log");
        Path settings = Files.writeString(folder.resolve("consul.json"), """
                {"node_name": "%s", "server": true, "bootstrap": true, "data_dir": "%s",
                 "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1",
                 "ports": {"http": %d, "server": %d, "serf_lan": %d, "serf_wan": -1, "dns": -1, "grpc": -1},
                 "disable_update_check": true, "disable_anonymous_signature": true, "disable_remote_exec": true,
                 "connect": {"enabled": false}, "performance": {"raft_multiplier": 1}}
                """.formatted(
                        NODE,
                        Files.createTempDirectory(folder, "consul"),
                        address.getPort(),
                        FreePorts.next(),
                        FreePorts.next()));
        process = Child.of(program.toString(), "agent", "-config-file=" + settings)
                .lifetime(LIFETIME)
                .start(log);
    }

    /** Returns the address when the server is the leader, and its agent has written its node into the catalog. */
    URI awaitReady() {
        await("Consul answers, see " + log)
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(100))
                .failFast("Consul has ended, see " + log, () -> !process.isAlive())
                .ignoreException(UncheckedIOException.class)
                .until(() -> Request.of("GET", "/v1/catalog/service/consul")
                        .sendTo(address)
                        .body()
                        .contains("\"lan\""));
        return address;
    }

    @Override
    public void close() {
        process.stop();
    }
}
