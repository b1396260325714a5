// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A registration describes the process that runs, and leads to an open port. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
final class ListedProcessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SEVERAL_PROBES = Duration.ofSeconds(1);

    /** A service for each test, because the tests share a cluster. */
    private final String service = "orders-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final KeptUnit unit = new KeptUnit(host, "orders");

    @Test
    void unitWithAFixedProbePortIsStoppedBeforeTheLargerProcessStarts(TestCluster cluster) throws IOException {
        host.manifest(unit.name(), """
                argv: [%1$s, '${port.http}', %3$d]
                register: {service: %2$s, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                ready: {http: 'http://127.0.0.1:%3$d/', every: 100ms}
                drain: 2s
                """.formatted(MemoryErrorService.argv(unit), service, FreePorts.next()));
        int ports = FreePorts.forNodes(1);
        host.keeper(cluster, "--host=" + service, "--ports=" + ports + "-" + (ports + 9));
        MusterClient client = cluster.client();
        long old = unit.awaitReady();
        await("the unit is listed").until(() -> !listed(client).isEmpty());
        Path hold = Files.createFile(MemoryErrorService.hold(unit));

        unit.provoke("/oom?caught=true");

        await("the old process leaves the list").until(() -> listed(client).isEmpty() || unit.pid() != old);
        assertThat(listed(client))
                .as("serving, before the new process has a port")
                .isEmpty();
        assertThat(unit.processes()).as("processes during the drain").containsExactly(old);
        List<Long> running = await("the next process runs")
                .until(unit::processes, all -> all.stream().anyMatch(pid -> pid != old));
        assertThat(running).doesNotContain(old);
        assertListStays(client, List.of());

        Files.delete(hold);
        unit.awaitOutcome(TIMEOUT);
        unit.assertHealedOnce(32);
        await().untilAsserted(() ->
                assertThat(listed(client)).extracting(Listed::port).containsExactly(unit.port()));
    }

    @Test
    void changedWeightAppliesAtOnceButVersionAndPortAtTheNextStart(TestCluster cluster) {
        MusterClient client = cluster.client();
        Listed first = new Listed("v1", FreePorts.next(), 100);
        Listed second = new Listed("v2", FreePorts.next(), 50);
        Child keeper = keeper(cluster, first);
        long old = unit.awaitReady();
        await().untilAsserted(() -> assertThat(listed(client)).containsExactly(first));

        keeper.stop();
        keeper(cluster, second);

        await("the next keeper changes the listing").until(() -> !listed(client).contains(first));
        assertListStays(client, List.of(new Listed(first.version(), first.port(), second.weight())));
        assertThat(unit.awaitReady()).isEqualTo(old);

        unit.command("restart");

        long next = unit.awaitSuccessorOf(old);
        await().untilAsserted(() -> assertThat(listed(client)).containsExactly(second));
        assertThat(unit.processes()).containsExactly(next);
        assertThat(unit.incidents()).isEmpty();
    }

    private record Listed(String version, int port, int weight) {}

    private Child keeper(TestCluster cluster, Listed wanted) {
        host.manifest(unit.name(), """
                argv: [%s, '${port.http}']
                register: {service: %s, version: %s, weight: %d, endpoints: {http: {host: 127.0.0.1, port: %d}}}
                ready: {http: 'http://127.0.0.1:${port.http}/', every: 100ms}
                drain: 100ms
                """.formatted(
                        MemoryErrorService.argv(unit), service, wanted.version(), wanted.weight(), wanted.port()));
        return host.keeper(cluster, "--host=" + service, "--lease=20s");
    }

    private void assertListStays(MusterClient client, List<Listed> expected) {
        long end = System.nanoTime() + SEVERAL_PROBES.toNanos();
        List<Listed> last =
                await().until(() -> listed(client), now -> !now.equals(expected) || System.nanoTime() - end > 0);
        assertThat(last).as("serving instances").isEqualTo(expected);
    }

    private List<Listed> listed(MusterClient client) {
        return client.lookup(service).instances().stream()
                .map(each -> new Listed(each.version(), each.endpoint("http").port(), each.weight()))
                .toList();
    }
}
