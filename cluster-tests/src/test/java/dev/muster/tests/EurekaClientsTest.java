// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of Eureka, without any change, beside one of this registry. */
@ClusterTest(settings = "eureka=on")
@Tag("long")
final class EurekaClientsTest {
    private static final int HTTP_PORT_OFFSET = 2;

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void theyFindEachOtherAndSurviveAKilledLeaderAndARestartOfAllNodes(TestCluster cluster) throws IOException {
        ForeignProgram.requireNodePackage("eureka-js-client");
        ForeignProgram.require("prometheus");
        List<String> ports = cluster.nodes().stream()
                .map(node -> String.valueOf(node.port() + HTTP_PORT_OFFSET))
                .toList();
        String urls = ports.stream()
                .map(port -> "http://127.0.0.1:" + port + "/eureka/")
                .collect(Collectors.joining(","));
        List<String> settings = List.of(
                "--spring.cloud.consul.enabled=false",
                "--eureka.client.service-url.defaultZone=" + urls,
                "--eureka.client.registry-fetch-interval-seconds=1",
                "--eureka.instance.lease-renewal-interval-in-seconds=1",
                "--eureka.instance.hostname=127.0.0.1");
        Path folder = cluster.folder();
        List<String> node = new ArrayList<>(List.of("node", "src/test/resources/clients/eureka.js"));
        node.addAll(ports);
        List<ForeignProgram> clients = List.of(
                cluster.closedWithCluster(ForeignProgram.startSpring(3, folder, "boot-3", settings)),
                cluster.closedWithCluster(ForeignProgram.startSpring(4, folder, "boot-4", settings)),
                cluster.closedWithCluster(ForeignProgram.start(folder, "js", node)));
        PrometheusServer prometheus = cluster.closedWithCluster(PrometheusServer.start(
                cluster,
                Path.of("..", "deploy", "monitoring", "alerts.yml"),
                "scrape_configs: [{job_name: eureka, eureka_sd_configs: [{refresh_interval: 1s, server:"
                        + " 'http://127.0.0.1:"
                        + ports.get(0) + "/eureka'}]}]"));
        MusterClient muster = cluster.client();
        List<String> known = new ArrayList<>(List.of("boot-3/127.0.0.1:", "boot-4/127.0.0.1:", "js-app/10.0.0.3:3000"));

        register(muster, "first", known);
        awaitKnown(known, clients, prometheus);

        TestNode leader = cluster.awaitLeader();
        leader.kill();
        register(muster, "second", known);
        clients.forEach(client -> client.awaitKnown(known));

        cluster.nodes().stream().filter(TestNode::isRunning).forEach(TestNode::kill);
        assertThat(cluster.nodes()).noneMatch(TestNode::isRunning);
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
        register(muster, "third", known);
        awaitKnown(known, clients, prometheus);
        for (String service : List.of("boot-3", "boot-4", "js-app")) {
            assertThat(muster.lookup(service).instances()).as(service).hasSize(1);
        }
    }

    private static void register(MusterClient muster, String service, List<String> known) {
        // Prometheus takes instances with the same address for one target.
        int port = 80 + known.size();
        muster.register(ServiceInstance.of(service, "1").endpoint("http", "10.0.0.9", port));
        known.add(service + "/10.0.0.9:" + port);
    }

    private static void awaitKnown(List<String> known, List<ForeignProgram> clients, PrometheusServer prometheus) {
        clients.forEach(client -> client.awaitKnown(known));
        await("Prometheus has a target for each address")
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> prometheus.targets().size() == known.size());
    }
}
