// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import dev.muster.tests.console.MortalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prometheus with the files of the distribution watches three nodes, and Alertmanager calls a webhook. */
@ClusterTest(embedded = true, settings = "expiry.budget-percent=100")
@Tag("system")
final class MonitoringAlertsTest {
    private static final Path FILES = Path.of("..", "deploy", "monitoring");
    private static final String DEAD = "10.0.9.1";
    private static final String PLANNED = "10.0.9.2";

    private final List<String> expected = new ArrayList<>();

    @BeforeEach
    void skipWithoutPrograms() {
        var unusedServer = Programs.find("prometheus");
        var unusedManager = Programs.find("prometheus-alertmanager", "alertmanager");
    }

    @Test
    void deadHostAndServiceThatIsDownAreReportedOnceAndMaintenanceIsNot(TestCluster cluster) throws Exception {
        cluster.awaitReady();
        MusterClient client = cluster.client();
        for (String id : List.of("a", "b", "c", "d")) {
            client.writeDirect(Change.register(ServiceInstance.of("web", id).endpoint("http", "10.0.9.3", 80)));
        }
        setPayments(client, InstanceStatus.UP);
        Alertmanager alerts = cluster.closedWithCluster(new Alertmanager(cluster));
        PrometheusServer prometheus = cluster.closedWithCluster(
                PrometheusServer.start(cluster, FILES.resolve("alerts.yml"), example(cluster, alerts)));
        MortalHost dead = boot(cluster, DEAD);
        MortalHost planned = boot(cluster, PLANNED);
        planned.register("default", "only-here", "a", "", "");
        await().until(() -> prometheus
                        .query("muster_service_instances{service='only-here'} == 1")
                        .size()
                == 3);

        client.maintenance().start(MaintenanceScope.service("default", "only-here"), "its only host");
        client.maintenance().start(MaintenanceScope.host(PLANNED), "kernel");
        planned.die();
        dead.die();
        setPayments(client, InstanceStatus.DOWN);

        awaitFurther(alerts, "firing MusterHostDown " + DEAD, "firing MusterServiceDown payments");
        await().until(() ->
                prometheus.query("muster_fleet_instances{state='lost'} == 2").size() == 3);
        assertThat(MonitoringTest.dashboardQueries().stream()
                        .filter(query -> query.startsWith("topk(25"))
                        .map(query -> prometheus.query(query).toString()))
                .satisfiesExactly(
                        services ->
                                assertThat(services).contains("payments", "web").doesNotContain("only-here"),
                        hosts -> assertThat(hosts).contains(DEAD).doesNotContain(PLANNED));

        boot(cluster, DEAD);
        setPayments(client, InstanceStatus.UP);
        awaitFurther(alerts, "resolved MusterHostDown " + DEAD, "resolved MusterServiceDown payments");

        client.maintenance().end(MaintenanceScope.service("default", "only-here"));
        client.maintenance().end(MaintenanceScope.host(PLANNED));
        awaitFurther(alerts, "firing MusterHostDown " + PLANNED, "firing MusterServiceDown only-here");
    }

    /** The example without its jobs for a cluster with TLS, as the manual says. Its scrapes get time for a busy machine. */
    private static String example(TestCluster cluster, Alertmanager alerts) throws IOException {
        return Files.readString(FILES.resolve("prometheus.yml"))
                .replaceAll("(?s)  # The nodes of another cluster.*(?=  # Your services)", "")
                .replace("    metrics_path:", "    scrape_interval: 3s\n    scrape_timeout: 3s\n    metrics_path:")
                .replace("10.0.0.1:7442", "127.0.0.1:" + (cluster.node(1).port() + 2))
                .replace("10.0.0.2:7442", "127.0.0.1:" + (cluster.node(2).port() + 2))
                .replace("127.0.0.1:9093", alerts.address());
    }

    private static MortalHost boot(TestCluster cluster, String address) throws IOException, InterruptedException {
        MortalHost host = cluster.closedWithCluster(new MortalHost(cluster.node(1), address, Duration.ofSeconds(5)));
        for (String id : List.of("a", "b")) {
            host.register("default", "web", id + "-" + address, "", "");
        }
        return host;
    }

    private static void setPayments(MusterClient client, InstanceStatus status) {
        client.writeAllDirect(Stream.of("a", "b")
                .<Change>map(id -> Change.register(ServiceInstance.of("payments", id)
                        .endpoint("http", "10.0.9.4", 80)
                        .status(status)))
                .toList());
    }

    private void awaitFurther(Alertmanager alerts, String... calls) {
        expected.addAll(List.of(calls));
        await().untilAsserted(() -> assertThat(alerts.received()).containsExactlyInAnyOrderElementsOf(expected));
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions();
    }
}
