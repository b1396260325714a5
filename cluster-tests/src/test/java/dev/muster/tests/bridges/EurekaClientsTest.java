// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of Eureka, without any change, beside one of this registry. */
@ClusterTest(settings = "eureka=on")
@Tag("system")
final class EurekaClientsTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Pattern LEASE = Pattern.compile("\"lease\":\"?(\\d+)");

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void theyFindEachOtherAndSurviveAKilledLeaderAndARestartOfAllNodes(TestCluster cluster) throws IOException {
        ForeignProgram.requireNodePackage("eureka-js-client");
        ForeignProgram.require("prometheus");
        List<String> ports = cluster.nodes().stream()
                .map(node -> String.valueOf(node.port() + HTTP_PORT_OFFSET))
                .toList();
        List<String> settings = springSettings(cluster);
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

    /** The client of Spring Boot 2 parses each body as an instance before it looks at the status. */
    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void anApplicationWithSpringBoot2RegistersAgainAfterItsLeaseIsLost(TestCluster cluster) throws Exception {
        ForeignProgram application = cluster.closedWithCluster(
                ForeignProgram.startSpring(2, cluster.folder(), "boot-2", springSettings(cluster)));
        application.awaitKnown(List.of("boot-2/127.0.0.1:"));
        TestNode node = cluster.awaitLeader();
        List<String> lost = leases(node, "boot-2");
        assertThat(lost).hasSize(1);

        var _ = call(node, "DELETE", "/v1/leases/" + lost.get(0));

        await("the instance is listed with a new lease")
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(leases(node, "boot-2")).hasSize(1).isNotEqualTo(lost));
    }

    private static List<String> springSettings(TestCluster cluster) {
        String urls =
                cluster.nodes().stream().map(node -> url(node, "/eureka/")).collect(Collectors.joining(","));
        return List.of(
                "--spring.cloud.consul.enabled=false",
                "--eureka.client.service-url.defaultZone=" + urls,
                "--eureka.client.registry-fetch-interval-seconds=1",
                "--eureka.instance.lease-renewal-interval-in-seconds=1",
                "--eureka.instance.hostname=127.0.0.1");
    }

    private static List<String> leases(TestNode node, String service) throws IOException, InterruptedException {
        return LEASE.matcher(call(node, "GET", "/v1/services/" + service))
                .results()
                .map(lease -> lease.group(1))
                .toList();
    }

    private static String call(TestNode node, String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create(url(node, path)))
                        .method(method, BodyPublishers.noBody())
                        .build(),
                BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static String url(TestNode node, String path) {
        return "http://127.0.0.1:" + (node.port() + HTTP_PORT_OFFSET) + path;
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
