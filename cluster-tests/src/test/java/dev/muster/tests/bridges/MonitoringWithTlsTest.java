// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.ClusterTest.Tls;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Prometheus server with the configuration of the distribution, and a cluster that requires TLS. */
@ClusterTest(embedded = true, nodes = 1, tls = Tls.REQUIRED)
@Tag("nightly")
final class MonitoringWithTlsTest {
    private static final Path FILES = Path.of("..", "deploy", "monitoring");

    @BeforeEach
    void skipWithoutPrometheus() {
        var _ = Programs.find("prometheus");
    }

    @Test
    void exampleReachesTheNodesByName(TestCluster cluster) throws IOException {
        cluster.awaitReady();
        TlsFiles tls = cluster.tls().orElseThrow();
        String example = Files.readString(FILES.resolve("prometheus.yml"))
                .replaceAll(
                        "10\\.0\\.[01]\\.[12]:7442",
                        "127.0.0.1:" + (cluster.node(1).port() + 2))
                .replaceAll("(?s)alerting:.*", "")
                .replace("tls/ca.pem", tls.authorities().toAbsolutePath().toString())
                .replace(
                        "tls/prometheus.pem",
                        tls.certificate().orElseThrow().toAbsolutePath().toString())
                .replace(
                        "tls/prometheus-key.pem",
                        tls.key().orElseThrow().toAbsolutePath().toString());
        PrometheusServer prometheus =
                cluster.closedWithCluster(PrometheusServer.start(cluster, FILES.resolve("alerts.yml"), example));

        await("the node is scraped")
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(prometheus.query("muster_ready{job=\"muster-tls\"} == 1"))
                        .singleElement()
                        .asString()
                        .contains("\"instance\":\"" + cluster.node(1) + "\""));
        await("its services are scraped")
                .atMost(Duration.ofSeconds(30))
                .until(() -> !prometheus
                        .query("muster_fleet_revision{job=\"muster-tls\"}")
                        .isEmpty());
    }
}
