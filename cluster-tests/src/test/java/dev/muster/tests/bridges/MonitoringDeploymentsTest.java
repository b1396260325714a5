// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.FleetAdmin;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prometheus watches processes that are killed. Its target has a namespace, as in Kubernetes. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("nightly")
final class MonitoringDeploymentsTest {
    private static final Path RULES = Path.of("..", "deploy", "monitoring", "alerts.yml");
    private static final String ALERTS = "max_over_time(ALERTS{alertname=~'Muster(Service|Host).*'}[1h])";
    private static final String DOWN =
            "ALERTS{alertname='MusterServiceDown', alertstate='firing', namespace='default', service='web'}";
    private static final int REPLICAS = 2;

    /** Takes the endpoint of a node, and its number. */
    static final class Pod {
        private Pod() {}

        public static void main(String[] arguments) throws InterruptedException {
            MusterClient client = MusterClient.builder()
                    .endpoints(arguments[0])
                    .sessionTtl(Duration.ofSeconds(5))
                    .crashDetection(true)
                    .connect();
            client.register(
                    ServiceInstance.of("web", "pod-" + arguments[1]).endpoint("http", "127.0.9." + arguments[1], 80));
            Thread.currentThread().join();
        }
    }

    @Test
    void rollingDeploymentsFireNoAlertAndADeadServiceFiresOneThatLasts(TestCluster cluster) throws IOException {
        cluster.awaitReady();
        MusterClient client = cluster.client();
        PrometheusServer prometheus = cluster.closedWithCluster(PrometheusServer.start(
                cluster, RULES, """
        rule_files: [alerts.yml]
        scrape_configs:
          - job_name: muster
            metrics_path: /metrics/services
            honor_labels: true
            scrape_interval: 2s
            scrape_timeout: 2s
            static_configs: [{targets: ['127.0.0.1:%d'], labels: {namespace: muster}}]
        """.formatted(cluster.node(1).port() + 2)));
        Deque<Child> pods = new ArrayDeque<>(List.of(start(cluster, 0), start(cluster, 1)));
        await().until(() -> !prometheus
                .query("muster_service_instances{state='serving'} == 2")
                .isEmpty());

        for (int pod = REPLICAS; pod < 4 * REPLICAS; pod++) {
            pods.remove().kill();
            await().until(() -> serving(client) == 1);
            pods.add(start(cluster, pod));
            int killed = pod - 1;
            await().until(() -> serving(client) == REPLICAS
                    && client.fleet().losses("", "web", "").entries().size() == killed);
        }
        await().until(() -> !prometheus
                .query("muster_service_condition{condition='healthy'}")
                .isEmpty());
        assertThat(prometheus.query(ALERTS)).isEmpty();
        assertThat(prometheus.query("muster_host_condition")).hasSize(REPLICAS);

        pods.forEach(Child::kill);
        await().until(() -> !prometheus.query(DOWN).isEmpty());
        cluster.node(1).stop();
        await().until(() -> !prometheus.query("up == 0").isEmpty());
        cluster.heal();
        await().during(Duration.ofSeconds(3))
                .until(() -> !prometheus.query(DOWN + " and on (job) up == 1").isEmpty());

        FleetAdmin.Report<FleetAdmin.Loss> losses = client.fleet().losses("", "web", "");
        client.fleet()
                .acknowledge(losses.entries().stream().map(FleetAdmin.Loss::key).toList(), losses.position());
        await().until(() -> prometheus.query(DOWN).isEmpty());
    }

    private static int serving(MusterClient client) {
        return client.lookup(LookupQuery.of("web")).instances().size();
    }

    private static Child start(TestCluster cluster, int number) {
        Child pod = Release.startCurrent(
                cluster.folder(),
                "pod-" + number,
                Pod.class.getName(),
                List.of(cluster.node(1).endpoint(), Integer.toString(number)));
        cluster.closedWithCluster(() -> {
            if (pod.isAlive()) {
                pod.kill();
            }
        });
        return pod;
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions();
    }
}
