// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Jvm;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Programs that read services from Consul, without any change. */
@ClusterTest(
        embedded = true,
        settings = {"consul=on", "xds=on"})
@Tag("system")
final class ConsulClientsTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final Path ORBITZ = Path.of("..", "integrations", "tests", "bridge-orbitz-client", "target");
    private static final Pattern TARGET = Pattern.compile("\"scrapeUrl\":\"http://([^/]+)/");

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void theyListAndFollowServices(TestCluster cluster) throws IOException {
        ForeignProgram.requireNodePackage("consul");
        ForeignProgram.requirePythonPackage("consul");
        ForeignProgram.require("vmagent");
        Path folder = cluster.folder();
        String port = String.valueOf(cluster.node(1).port() + HTTP_PORT_OFFSET);
        MusterClient muster = cluster.client();
        muster.register(ServiceInstance.of("orders", "o1").endpoint("http", "10.0.0.5", 8080));

        List<ForeignProgram> clients = List.of(
                cluster.closedWithCluster(ForeignProgram.startSpring(
                        4,
                        folder,
                        "reader",
                        List.of(
                                "--eureka.client.enabled=false",
                                "--spring.cloud.consul.enabled=true",
                                "--spring.cloud.consul.host=127.0.0.1",
                                "--spring.cloud.consul.port=" + port,
                                "--spring.cloud.consul.discovery.register=false",
                                "--spring.cloud.consul.discovery.query-passing=true"))),
                cluster.closedWithCluster(ForeignProgram.start(
                        folder,
                        "node",
                        List.of("node", "src/test/resources/clients/consul.js", port, "orders", "web"))),
                cluster.closedWithCluster(ForeignProgram.start(
                        folder,
                        "python",
                        List.of(
                                "env",
                                "-u",
                                ForeignProgram.LIBRARIES,
                                "python3",
                                "src/test/resources/clients/consul.py",
                                port))));
        int vmagent = cluster.sparePort();
        Path scrape = Files.writeString(
                folder.resolve("vmagent.yml"),
                "scrape_configs: [{job_name: consul, scrape_interval: 1h, consul_sd_configs: [{server: '127.0.0.1:"
                        + port + "'}]}]");
        cluster.closedWithCluster(ForeignProgram.start(
                folder,
                "vmagent",
                List.of(
                        "vmagent",
                        "-promscrape.config=" + scrape,
                        "-promscrape.consulSDCheckInterval=1s",
                        "-httpListenAddr=127.0.0.1:" + vmagent,
                        "-remoteWrite.url=http://127.0.0.1:1/",
                        "-remoteWrite.tmpDataPath=" + folder.resolve("vmagent"))));
        clients.forEach(client -> client.awaitKnown(List.of("orders/10.0.0.5:8080")));

        Registration web = muster.register(ServiceInstance.of("web", "w1").endpoint("http", "10.0.0.6", 80));
        clients.forEach(client -> client.awaitKnown(List.of("orders/10.0.0.5:8080", "web/10.0.0.6:80")));
        awaitTargets(vmagent, "10.0.0.5:8080", "10.0.0.6:80");

        web.close();
        clients.forEach(client -> client.awaitForgotten("web/10.0.0.6:80"));
        awaitTargets(vmagent, "10.0.0.5:8080");
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void theClientOfOrbitzReadsAHostNameThatDoesNotResolve(TestCluster cluster) throws IOException {
        MusterClient muster = cluster.client();
        muster.register(ServiceInstance.of("orders", "o1").endpoint("http", "10.0.0.5", 8080));
        Registration named = muster.register(ServiceInstance.of("orders", "o2").endpoint("http", "o2.invalid", 8080));
        Path hosts = Files.writeString(cluster.folder().resolve("hosts"), "127.0.0.1 localhost\n");

        ForeignProgram orbitz = cluster.closedWithCluster(ForeignProgram.start(
                cluster.folder(),
                "orbitz",
                List.of(
                        Jvm.JAVA,
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        ORBITZ.resolve("classes")
                                + File.pathSeparator
                                + Files.readString(ORBITZ.resolve("run.classpath")),
                        "dev.muster.bridge.orbitz.ReadingApplication",
                        "http://127.0.0.1:" + (cluster.awaitLeader().port() + HTTP_PORT_OFFSET),
                        "orders")));

        orbitz.awaitPrinted(Pattern.quote("""
                agent in dc1
                data centers [dc1]
                peers 3
                nodes 2
                catalog 2
                checks 2
                healthy orders/10.0.0.5:8080 orders/o2.invalid:8080
                """));
        orbitz.awaitKnown(List.of("orders/10.0.0.5:8080", "orders/o2.invalid:8080"));
        named.close();
        orbitz.awaitForgotten("o2.invalid", List.of("orders/10.0.0.5:8080"));
    }

    private static void awaitTargets(int port, String... addresses) {
        await("vmagent has a target for each instance, and no other")
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    try (InputStream targets = URI.create("http://127.0.0.1:" + port + "/api/v1/targets")
                            .toURL()
                            .openStream()) {
                        assertThat(TARGET.matcher(new String(targets.readAllBytes(), StandardCharsets.UTF_8))
                                        .results()
                                        .map(target -> target.group(1)))
                                .containsExactlyInAnyOrder(addresses);
                    }
                });
    }
}
