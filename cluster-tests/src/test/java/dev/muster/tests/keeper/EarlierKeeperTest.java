// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.keeper.incident.Incident;
import dev.muster.reserved.IncidentType;
import dev.muster.support.Child;
import dev.muster.support.Scale;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.tests.upgrade.EarlierRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A keeper of this release adopts the units that an earlier one has stored, and hands them back to the previous release. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
@ParameterizedClass
@MethodSource("versions")
final class EarlierKeeperTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Its replacements cannot be continued, and it lists the successor under another id. */
    private static final String WITHOUT_STORED_REPLACEMENTS = "0.5.0";

    private Release earlier;
    private Release previous;

    /** A service for each test, because the tests share a cluster. */
    private final String service = "orders-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final KeptUnit unit = new KeptUnit(host, "orders");

    private final String version;

    EarlierKeeperTest(String version) {
        this.version = version;
    }

    static List<String> versions() throws IOException {
        String previous = EarlierRelease.previousVersion();
        return Scale.of(List.of(previous), List.of(WITHOUT_STORED_REPLACEMENTS, previous));
    }

    @BeforeEach
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void build() throws IOException, InterruptedException {
        earlier = EarlierRelease.named(version);
        previous = EarlierRelease.previous();
    }

    @Test
    void idleUnitIsAdoptedAndHandedBack(TestCluster cluster) {
        MusterClient client = cluster.client();
        Child keeper = keeper(earlier, cluster, "100ms");
        ServiceInstance listed = awaitOneListedProcess(client, 0);

        for (Release next : List.of(Release.current(), previous)) {
            long pid = unit.pid();
            await("the claim is stored").until(() -> host.unitState(unit.name()).contains("@"));
            keeper.stop();
            keeper = keeper(next, cluster, "100ms");

            ServiceInstance adopted =
                    awaitOneListedProcess(client, listed.listing().lease());
            assertThat(unit.pid()).isEqualTo(pid);
            assertThat(adopted.listing().incarnation())
                    .isEqualTo(listed.listing().incarnation());
            assertThat(unit.incidents()).isEmpty();

            // The next keeper gets a process that this release has started.
            unit.command("restart");
            unit.awaitSuccessorOf(pid);
            listed = awaitOneListedProcess(client, 0);
        }
    }

    @Test
    void grownHeapStaysAtTheNextStart(TestCluster cluster) throws IOException {
        Child keeper = keeper(earlier, cluster, "100ms");
        long lease = awaitOneListedProcess(cluster.client(), 0).listing().lease();
        unit.provoke("/oom");
        unit.awaitOutcome(TIMEOUT);
        unit.assertHealedOnce(32);
        long pid = unit.pid();
        long heap = unit.heapMegabytes();

        keeper.stop();
        keeper(Release.current(), cluster, "100ms");
        awaitOneListedProcess(cluster.client(), lease);
        assertThat(unit.pid()).isEqualTo(pid);
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();

        unit.awaitSuccessorOf(pid);
        assertThat(unit.heapMegabytes()).isEqualTo(heap);
        assertThat(unit.memoryIncidents()).hasSize(2);
    }

    @Test
    void replacementIsAdoptedBeforeTheSwitch(TestCluster cluster) throws IOException {
        Child keeper = keeper(earlier, cluster, "100ms");
        long lease = awaitOneListedProcess(cluster.client(), 0).listing().lease();
        Path hold = Files.createFile(MemoryErrorService.hold(unit));
        unit.provoke("/oom");
        await("the second process runs").until(() -> unit.processes().size() == 2);

        keeper.kill();
        Files.delete(hold);
        keeper(Release.current(), cluster, "100ms");

        awaitOneListedProcess(cluster.client(), lease);
        assertOutcome();
    }

    @Test
    void replacementIsAdoptedAfterTheSwitch(TestCluster cluster) throws IOException {
        Child keeper = keeper(earlier, cluster, "5m");
        long lease = awaitOneListedProcess(cluster.client(), 0).listing().lease();
        long old = unit.pid();
        unit.provoke("/oom");
        long successor = unit.awaitSuccessorOf(old);

        keeper.kill();
        assertThat(unit.processes()).containsExactlyInAnyOrder(old, successor);
        keeper(Release.current(), cluster, "100ms");

        assertThat(awaitOneListedProcess(cluster.client(), lease).id())
                .isEqualTo(version.equals(WITHOUT_STORED_REPLACEMENTS) ? "orders.2" : "orders");
        assertThat(unit.pid()).isEqualTo(successor);
        assertThat(unit.heapMegabytes()).isGreaterThan(32);
        assertOutcome();
        assertThat(unit.memoryIncidents()).hasSize(2);
    }

    private Child keeper(Release release, TestCluster cluster, String drain) {
        host.manifest(unit.name(), """
                argv: [%s, '${port.http}']
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                ready: {http: 'http://127.0.0.1:${port.http}/'}
                drain: %s
                """.formatted(MemoryErrorService.argv(unit), service, drain));
        return host.keeper(release, cluster, "--host=" + service, "--lease=20s");
    }

    /** Waits until the unit has one process, which serves and is listed with another lease than this. */
    private ServiceInstance awaitOneListedProcess(MusterClient client, long formerLease) {
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(client.lookup(service).instances()).singleElement().satisfies(instance -> {
                assertThat(instance.listing().lease()).isNotEqualTo(formerLease);
                assertThat(instance.endpoint("http").port()).isEqualTo(unit.port());
            });
            assertThat(unit.processes()).containsExactly(unit.pid());
            unit.get("/");
        });
        return client.lookup(service).instances().get(0);
    }

    /** After an interruption, the next keeper may replace the old process in an incident of its own. */
    private void assertOutcome() {
        if (!version.equals(WITHOUT_STORED_REPLACEMENTS)) {
            unit.awaitOutcome(TIMEOUT);
            await().untilAsserted(() -> unit.assertHealedOnce(32));
            return;
        }
        assertThat(unit.incidents())
                .extracting(KeptUnit::typeOf)
                .startsWith(IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE, IncidentType.INTERRUPTED);
        await("each incident has one outcome").untilAsserted(() -> {
            Map<String, List<Incident>> byId = unit.incidents().stream()
                    .filter(each -> KeptUnit.typeOf(each) != IncidentType.MEMORY_DIAGNOSED)
                    .collect(Collectors.groupingBy(Incident::id));
            for (List<Incident> pair : byId.values()) {
                assertThat(pair)
                        .extracting(each -> KeptUnit.typeOf(each).isOutcome())
                        .containsExactly(false, true);
            }
        });
    }
}
