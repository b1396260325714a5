// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.Scale;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** All nodes are down for a while. Calls between services do not fail, and views resume afterwards. */
@ClusterTest
@Tag("system")
@Tag("timed")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
final class RegistryOutageTest {
    private static final int LEASE_SECONDS = Scale.of(6, 10);

    /** Several times as long as the lease of the keeper. */
    private static final Duration OUTAGE = Duration.ofSeconds(Scale.of(18, 120));

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int REQUESTS_PER_SECOND = 100;

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    void requestsSucceedDuringAnOutageAndIncidentsAreReportedLater(TestCluster cluster) throws InterruptedException {
        for (String unit : List.of("a", "b")) {
            // The port must not change, because clients cannot learn a new one.
            host.manifest(unit, """
                    argv: [%s, '${port.http}']
                    register: {service: away, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                    ready: {http: 'http://127.0.0.1:${port.http}/'}
                    """.formatted(MemoryErrorService.argv(
                    Path.of(System.getProperty("java.home"), "bin", "java"), "-XX:TieredStopAtLevel=1")));
        }
        NginxProxy proxy = NginxProxy.create(host, "away");
        host.keeper(cluster, "--lease=" + LEASE_SECONDS + "s");
        MusterClient client = cluster.client();
        ServiceView view = client.view("away");
        await("both serve").atMost(TIMEOUT).until(() -> view.instances().size() == 2);
        proxy.awaitRoutes();
        Instant killed;
        try (Traffic throughNginx = Traffic.to(proxy.uri(), REQUESTS_PER_SECOND).awaitMore(REQUESTS_PER_SECOND);
                Traffic throughClient =
                        Traffic.through(view, REQUESTS_PER_SECOND).awaitMore(REQUESTS_PER_SECOND)) {
            cluster.nodes().forEach(TestNode::kill);
            long start = System.nanoTime();
            long pid = host.pid("a");
            killed = Instant.now();
            ProcessHandle.of(pid).orElseThrow().destroyForcibly();
            await("the keeper has restarted the service")
                    .atMost(TIMEOUT)
                    .until(() -> host.pid("a") != pid && host.unitState("a").contains("READY"));
            await("the outage is over")
                    .atMost(OUTAGE.plus(TIMEOUT))
                    .until(() -> System.nanoTime() - start > OUTAGE.toNanos());
            cluster.nodes().forEach(TestNode::start);
            cluster.awaitReady();
            await("the incident is in the event log")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> incidents(client).size() >= 2);
            throughNginx.awaitMore(REQUESTS_PER_SECOND).finish();
            throughClient.awaitMore(REQUESTS_PER_SECOND).finish();
            System.out.printf(
                    "no registry for %d s: %d requests through nginx, failed %d; %d through the Java client, failed %d%n",
                    OUTAGE.toSeconds(),
                    throughNginx.answered(),
                    throughNginx.failures().size(),
                    throughClient.answered(),
                    throughClient.failures().size());
            assertThat(throughNginx.failures()).isEmpty();
            assertThat(throughClient.failures()).isEmpty();
        }
        client.register(ServiceInstance.of("away", "later").endpoint("http", "127.0.0.1", 8080));
        await("the view shows a change after the outage")
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(view.instances())
                        .extracting(ServiceInstance::id)
                        .containsExactlyInAnyOrder("a", "b", "later"));
        assertThat(incidents(client))
                .extracting(LoggedIncident::kind)
                .containsExactly(
                        "start_microservices_stopped_outside_muster_before",
                        "start_microservices_stopped_outside_muster_after");
        assertThat(incidents(client))
                .allSatisfy(event -> assertThat(event.at()).isBetween(killed, killed.plusSeconds(30)));
    }

    private static List<LoggedIncident> incidents(MusterClient client) {
        return client.events()
                .list(EventQuery.all().types(EventType.CLIENT).service("away"))
                .flatMap(event -> LoggedIncident.of(event).stream())
                .toList();
    }
}
