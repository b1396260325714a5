// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A keeper with nginx. Skipped if there is no nginx on the path. */
@ClusterTest(embedded = true, nodes = 1, settings = "expiry.budget-percent=100")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("system")
final class NginxTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int REQUESTS = 20;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<HttpServer> servers = new ArrayList<>();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @BeforeEach
    void skipWithoutNginx() {
        var _ = Programs.find("nginx");
    }

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void nginxFollowsTheRegistryAndIsRestartedWithoutIt(TestCluster cluster) throws IOException {
        NginxProxy proxy = NginxProxy.create(host, "edge");
        host.keeper(cluster);
        MusterClient client = cluster.client();
        client.register(startService("a"));
        awaitAnswer(proxy, "a");
        client.register(startService("b"));
        client.write(
                Change.update(InstanceKey.of("edge", "a"), InstanceUpdate.none().status(InstanceStatus.DRAINING)));
        // Both instances may answer until the second change has arrived.
        await("only b answers").atMost(TIMEOUT).ignoreExceptions().until(() -> answersAlways(proxy, "b"));
        cluster.nodes().forEach(TestNode::kill);
        long before = proxy.master().orElseThrow().pid();
        proxy.master().orElseThrow().destroyForcibly();

        await("the keeper has restarted nginx")
                .atMost(TIMEOUT)
                .until(() ->
                        proxy.master().filter(master -> master.pid() != before).isPresent());
        awaitAnswer(proxy, "b");
    }

    @Test
    void keeperThatReturnsAfterItsLeaseKeepsTheRoutesToItsUnits(TestCluster cluster) throws Exception {
        NginxProxy proxy = NginxProxy.withoutRetries(host, "own");
        // Registering several units takes longer than reading their list.
        int units = 8;
        for (int i = 0; i < units; i++) {
            host.manifest("own-" + i, """
                    argv: [/bin/sleep, 1000]
                    register: {service: own, endpoints: {http: {host: 127.0.0.1, port: %d}}}
                    """.formatted(
                            startService("own-" + i).endpoint("http").port()));
        }
        Child keeper = host.keeper(cluster, "--host=returning", "--lease=3s");
        MusterClient client = cluster.client();
        for (int i = 0; i < units; i++) {
            awaitAnswer(proxy, "own-" + i);
        }
        awaitConfirmedRoutes();
        keeper.kill();
        await("the lease has expired")
                .until(() -> client.lookup("own").instances().isEmpty());
        List<ProcessHandle> workers = proxy.master().orElseThrow().children().toList();

        try (Traffic traffic = Traffic.to(proxy.uri(), 50)) {
            host.keeper(cluster, "--host=returning");
            await("the units are listed again")
                    .until(() -> client.lookup("own").instances().size() == units);
            awaitConfirmedRoutes();
            traffic.awaitMore(50).finish();

            assertThat(traffic.failures()).isEmpty();
        }
        assertThat(proxy.master().orElseThrow().children())
                .as("the workers, which each change of the routes replaces")
                .containsExactlyElementsOf(workers);
    }

    private void awaitConfirmedRoutes() {
        await("the routes follow the registry").ignoreExceptions().until(() -> {
            JsonElement route = new KeptUnit(host, "nginx")
                    .status()
                    .getAsJsonArray("routes")
                    .get(0);
            return route.getAsJsonObject().get("ageMillis").getAsLong() < 2_000;
        });
    }

    /** Starts an HTTP server that answers each request with this name. */
    private ServiceInstance startService(String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        byte[] answer = name.getBytes(StandardCharsets.UTF_8);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        server.start();
        servers.add(server);
        return ServiceInstance.of("edge", name)
                .endpoint("http", "127.0.0.1", server.getAddress().getPort());
    }

    private void awaitAnswer(NginxProxy proxy, String answer) {
        await("the answer is " + answer)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> get(proxy).equals(answer));
    }

    private boolean answersAlways(NginxProxy proxy, String answer) throws IOException {
        for (int i = 0; i < REQUESTS; i++) {
            if (!get(proxy).equals(answer)) {
                return false;
            }
        }
        return true;
    }

    private String get(NginxProxy proxy) throws IOException {
        try {
            return http.send(HttpRequest.newBuilder(proxy.uri()).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
