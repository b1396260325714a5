// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.EventQuery;
import dev.muster.client.InstanceStatus;
import dev.muster.client.Listing;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A real keeper that lists programs which it does not start. */
@ClusterTest(embedded = true, nodes = 1)
@Timeout(180)
@Tag("system")
final class UnitWithoutProcessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String service = "external-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    void unitWhosePortStaysClosedIsNeverGivenUp(TestCluster cluster) throws IOException {
        MusterClient client = cluster.client();
        int port = cluster.sparePort();
        manifest(port, "tcp: '127.0.0.1:${port.sql}'", "50ms");
        host.keeper(cluster, "--host=db-1");
        ServiceInstance down = awaitStatus(client, InstanceStatus.DOWN);

        await().during(Duration.ofSeconds(2))
                .atMost(TIMEOUT)
                .until(() -> listed(client).equals(List.of(down)));
        assertThat(command("ps")).contains("unready", "its probe fails or takes more than 30000 ms");
        assertThat(command("incidents")).contains("[]");
        try (ServerSocket program = new ServerSocket()) {
            program.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
            assertThat(awaitStatus(client, InstanceStatus.UP).listing().incarnation())
                    .isEqualTo(down.listing().incarnation());
            assertThat(command("ps")).as("nothing for the doctor to warn of").contains("\"note\":\"\"");
        }
        awaitStatus(client, InstanceStatus.DOWN);
    }

    @Test
    void commandDecidesTheStatusAndTheNextKeeperContinuesWithoutAGap(TestCluster cluster) throws IOException {
        MusterClient client = cluster.client();
        Path healthy = host.folder().resolve("healthy");
        manifest(5432, "exec: [/usr/bin/test, -e, '" + healthy + "']", "1h");
        Child first = host.keeper(cluster, "--host=db-2", "--lease=2m");
        awaitStatus(client, InstanceStatus.STARTING);
        Files.createFile(healthy);
        Listing before = awaitStatus(client, InstanceStatus.UP).listing();

        first.stop();
        host.keeper(cluster, "--host=db-2");
        await().atMost(TIMEOUT).until(() -> listed(client).get(0).listing().lease() != before.lease());
        assertThat(listed(client).get(0).listing().incarnation()).isEqualTo(before.incarnation());
        assertThat(client.events()
                        .list(EventQuery.all().service(service))
                        .filter(event -> event.revision() > before.modifyRevision()))
                .as("only the lease has changed")
                .hasSize(1);

        assertThat(command("restart")).contains("the keeper does not restart");
        command("stop");
        await().atMost(TIMEOUT).until(() -> listed(client).isEmpty());
        command("start");
        awaitStatus(client, InstanceStatus.UP);
        Files.delete(healthy);
        awaitStatus(client, InstanceStatus.DOWN);
    }

    private void manifest(int port, String probe, String start) {
        host.manifest("db", """
                register: {service: %s, endpoints: {sql: {host: 127.0.0.1, port: %d}}}
                ready: {%s, every: 100ms, timeout: 30s}
                start: %s
                drain: 0s
                """.formatted(service, port, probe, start));
    }

    private String command(String verb) {
        return host.send("{\"do\": \"" + verb + "\", \"unit\": \"db\"}");
    }

    private ServiceInstance awaitStatus(MusterClient client, InstanceStatus status) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> listed(client),
                        all -> all.size() == 1 && all.get(0).status() == status)
                .get(0);
    }

    private List<ServiceInstance> listed(MusterClient client) {
        return client.lookup(LookupQuery.of(service).withNotServing()).instances();
    }
}
