// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Traefik takes its routes from the bridge for Consul. */
@ClusterTest(
        nodes = 1,
        embedded = true,
        settings = {"consul=on", "consul.registration=on"})
@Tag("system")
@Timeout(180)
final class TraefikTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final int REQUESTS = 20;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeAll
    static void requireTraefik() {
        ForeignProgram.require("traefik");
    }

    @Test
    void itKeepsTheListsInTags(TestCluster cluster) throws IOException {
        MusterClient muster = cluster.client();
        muster.register(instance(cluster, "admin", "a1").metadata("tags", """
                traefik.http.middlewares.zip.compress=true,
                traefik.http.middlewares.office.ipallowlist.sourcerange=192.0.2.0/24,
                traefik.http.middlewares.local.ipallowlist.sourcerange=192.0.2.0/24\\,127.0.0.0/8,
                traefik.http.routers.office.rule=Path(`/office`),
                traefik.http.routers.office.middlewares=zip\\,office,
                traefik.http.routers.local.rule=Path(`/local`),
                traefik.http.routers.local.middlewares=zip\\,local""".replace("\n", "")));

        URI traefik = startTraefik(cluster);

        awaitAnswers(traefik.resolve("/office"), Map.of("status 403", REQUESTS));
        awaitAnswers(traefik.resolve("/local"), Map.of("a1", REQUESTS));
    }

    @Test
    void itFollowsWeights(TestCluster cluster) throws IOException {
        String tags = "traefik.http.services.orders.loadbalancer.server.weight={weight}";
        MusterClient muster = cluster.client();
        muster.register(instance(cluster, "orders", "o1").metadata("tags", tags));
        Registration second =
                muster.register(instance(cluster, "orders", "o2").weight(25).metadata("tags", tags));

        URI orders = startTraefik(cluster).resolve("/orders");

        awaitAnswers(orders, Map.of("o1", 16, "o2", 4));
        second.update(InstanceUpdate.none().weight(300));
        awaitAnswers(orders, Map.of("o1", 5, "o2", 15));
        second.update(InstanceUpdate.none().status(InstanceStatus.DRAINING));
        awaitAnswers(orders, Map.of("o1", REQUESTS));
    }

    /** The default id of Spring is the same on all hosts. */
    @Test
    void itTellsHostsWithTheSameIdApart(TestCluster cluster) throws IOException, InterruptedException {
        List<String> hosts = List.of("127.0.0.2", "127.0.0.3");
        for (String host : hosts) {
            callAgent(cluster, host, "service/register", """
                    {"ID": "shop-8080", "Name": "shop", "Port": %d, "Check": {"TTL": "10m", "Status": "passing"}}
                    """.formatted(startServer(cluster, host, host)));
        }
        URI shop = startTraefik(cluster).resolve("/shop");
        awaitAnswers(shop, Map.of("127.0.0.2", 10, "127.0.0.3", 10));

        callAgent(cluster, "127.0.0.2", "check/fail/service:shop-8080", "");

        awaitAnswers(shop, Map.of("127.0.0.3", REQUESTS));
        for (String host : hosts) {
            callAgent(cluster, host, "service/deregister/shop-8080", "");
        }
    }

    /** Sends a call of a client on this host, as a load balancer forwards it. */
    private static void callAgent(TestCluster cluster, String host, String call, String body)
            throws IOException, InterruptedException {
        URI url = URI.create("http://127.0.0.1:" + (cluster.node(1).port() + HTTP_PORT_OFFSET) + "/v1/agent/" + call);
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(url)
                        .header("X-Forwarded-For", host)
                        .PUT(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static ServiceInstance instance(TestCluster cluster, String service, String id) throws IOException {
        return ServiceInstance.of(service, id).endpoint("http", "127.0.0.1", startServer(cluster, "127.0.0.1", id));
    }

    /** Returns the port of a server that answers with its name in a header. */
    private static int startServer(TestCluster cluster, String host, String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Server", name);
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        AutoCloseable stop = () -> server.stop(0);
        cluster.closedWithCluster(stop);
        return server.getAddress().getPort();
    }

    private static URI startTraefik(TestCluster cluster) throws IOException {
        Path settings = Files.writeString(cluster.folder().resolve("traefik.yaml"), """
                global: {checkNewVersion: false, sendAnonymousUsage: false}
                entryPoints: {web: {address: "127.0.0.1:%d", transport: {lifeCycle: {graceTimeOut: 1ms}}}}
                providers:
                  providersThrottleDuration: 100ms
                  consulCatalog:
                    endpoint: {address: "127.0.0.1:%d"}
                    watch: true
                    defaultRule: "Path(`/{{ .Name }}`)"
                """.formatted(
                        cluster.sparePort(), cluster.node(1).port() + HTTP_PORT_OFFSET));
        cluster.closedWithCluster(
                ForeignProgram.start(cluster.folder(), "traefik", List.of("traefik", "--configFile=" + settings)));
        return URI.create("http://127.0.0.1:" + cluster.sparePort());
    }

    /** Waits until a series of requests has these answers, each the name of a server or a status of Traefik. */
    private static void awaitAnswers(URI route, Map<String, Integer> expected) {
        await().atMost(Duration.ofSeconds(45))
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    Map<String, Integer> answers = new HashMap<>();
                    for (int i = 0; i < REQUESTS; i++) {
                        HttpResponse<Void> response =
                                HTTP.send(HttpRequest.newBuilder(route).build(), BodyHandlers.discarding());
                        String answer =
                                response.headers().firstValue("server").orElse("status " + response.statusCode());
                        answers.merge(answer, 1, Integer::sum);
                    }
                    assertThat(answers).isEqualTo(expected);
                });
    }
}
