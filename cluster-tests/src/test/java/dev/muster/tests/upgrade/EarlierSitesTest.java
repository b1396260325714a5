// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.tests.sites.TestSite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A mirror with nodes and applications of earlier releases. Those of 0.3.0 know nothing of sites. */
@Tag("nightly")
@Tag("timed")
@ExtendWith(ProcessLock.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class EarlierSitesTest {
    private static final Duration LEASE = ofSeconds(3);
    private static final String SETTINGS = "return-after: 1s\nfailover: {orders: {below: 1}}";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @AutoClose
    private final TestSite home = TestSite.embedded("earlier-home");

    private final int shopPort = FreePorts.next();

    @ParameterizedTest
    @MethodSource(EarlierRelease.VERSIONS)
    void siteOfAnEarlierReleaseGivesAndTakesCopies(String version) throws Exception {
        try (TestSite old = new TestSite(TestCluster.named("earlier-old").release(EarlierRelease.named(version)))) {
            old.add("orders", "o1");
            home.startMirror(home.sitesFile(SETTINGS, old.export("old", old.link(), "home", "*")));
            old.startMirror(old.sitesFile(SETTINGS, home.export("home", home.link(), "old", "*")));
            home.awaitIds("default/orders", "old.o1");

            home.add("orders", "h1");
            old.client.writeDirect(Change.deregister(InstanceKey.of("orders", "o1")));

            old.awaitIds("default/orders", "home.h1");
            home.awaitIds("old/orders");
        }
    }

    @Test
    void springApplicationCallsTheOtherSiteInTimeAndReturns() throws Exception {
        startShop(EarlierRelease.examples("0.3.0"));
        try (TestSite east = TestSite.embedded("earlier-east")) {
            east.client.register(instance(startServer("east")));
            TcpProxy programs = home.link();
            List<HttpServer> servers =
                    Stream.generate(() -> startServer("home")).limit(6).toList();
            List<Registration> local = servers.stream()
                    .map(server -> home.register(instance(server), programs, LEASE))
                    .toList();
            home.startMirror(home.sitesFile(SETTINGS, east.export("east", east.link(), "home", "orders")));
            await().until(() -> !home.ids("east/orders").isEmpty());
            awaitOnly("home");

            assertFailover("drain", ofSeconds(2), () -> setAll(local, InstanceStatus.DRAINING));
            setAll(local, InstanceStatus.UP);
            awaitOnly("home");

            assertFailover("kill", LEASE.plusSeconds(3), () -> {
                programs.close();
                servers.forEach(server -> server.stop(0));
            });
            assertThat(home.client.lookup("orders").held())
                    .as("dead instances that retries have passed")
                    .isPositive();
            home.client.register(instance(startServer("home")));
            awaitOnly("home");
        }
    }

    private void assertFailover(String what, Duration limit, Runnable fault) throws Exception {
        long start = System.nanoTime();
        fault.run();
        await().until(() -> call().equals("Your order: east"));
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        System.out.println("measured: Spring after a " + what + ": " + took.toMillis() + " ms");
        assertThat(took).as(what).isLessThan(limit);
        assertOnly("east");
    }

    private void awaitOnly(String site) {
        await().ignoreExceptions().untilAsserted(() -> assertOnly(site));
    }

    private void assertOnly(String site) throws Exception {
        for (int i = 0; i < 20; i++) {
            assertThat(call()).isEqualTo("Your order: " + site);
        }
    }

    private String call() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shopPort))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private void startShop(Release examples) {
        Child shop = examples.start(
                home.cluster.folder(),
                "shop",
                "dev.muster.examples.shop.Shop",
                List.of(
                        "--server.address=127.0.0.1",
                        "--server.port=" + shopPort,
                        "--muster.endpoints=" + home.cluster.node(1).endpoint(),
                        "--muster.tls.ca=" + home.tlsFolder().resolve("ca.pem"),
                        "--muster.tls.cert=" + home.tlsFolder().resolve("operator.pem"),
                        "--muster.tls.key=" + home.tlsFolder().resolve("operator-key.pem"),
                        "--spring.cloud.loadbalancer.retry.enabled=true",
                        "--spring.cloud.loadbalancer.retry.avoid-previous-instance=false",
                        "--spring.cloud.loadbalancer.retry.max-retries-on-next-service-instance=6"));
        home.cluster.closedWithCluster(shop::kill);
    }

    private HttpServer startServer(String answer) {
        try {
            HttpServer server =
                    HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()), 0);
            server.createContext("/", exchange -> {
                exchange.sendResponseHeaders(200, answer.length());
                exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
                exchange.close();
            });
            server.start();
            home.cluster.closedWithCluster(() -> server.stop(0));
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ServiceInstance instance(HttpServer server) {
        int port = server.getAddress().getPort();
        return TestSite.instance("orders", "orders-" + port, port);
    }

    private static void setAll(List<Registration> instances, InstanceStatus status) {
        instances.forEach(instance -> instance.update(InstanceUpdate.none().status(status)));
    }
}
