// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.sites;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.client.ServiceView;
import dev.muster.support.Child;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The times of the mirror, with TLS and a link that delays each direction by 50 ms. It prints what it measures. */
@Tag("nightly")
@Tag("timed")
final class SiteTimesTest {
    private static final Duration LEASE = ofSeconds(3);
    private static final String OWN = "127.0.7.1";
    private static final String REMOTE = "127.0.7.2";

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @AutoClose
    private final TestSite home = TestSite.embedded("times-home");

    @AutoClose
    private final TestSite east = TestSite.embedded("times-east");

    private Path file;

    @BeforeEach
    void link() throws IOException {
        TcpProxy link = east.link();
        // At most 21 Mbit/s.
        link.chunkBytes(128 * 1024);
        Stream.of(TcpProxy.Direction.values()).forEach(direction -> link.delay(direction, ofMillis(50)));
        file = home.sitesFile(
                "return-after: 1s\nfailover: {orders: {below: 1}}", east.export("east", link, "home", "*"));
    }

    @Test
    void changesAndFailoversReachAllKindsOfReadersInTime() throws Exception {
        Registration own =
                home.client.register(ServiceInstance.of("orders", "h1").endpoint("http", OWN, 80));
        east.client.register(ServiceInstance.of("orders", "e1").endpoint("http", REMOTE, 80));
        home.startMirror(file);
        home.succeed("access", "grant", "anonymous", "reader");
        ForeignReaders foreign = new ForeignReaders(home);
        Map<String, Callable<String>> readers = readers(foreign);
        await().ignoreExceptions().untilAsserted(() -> assertAllShow(readers, OWN));
        home.awaitIds("east/orders", "e1");
        assertThat(foreign.resolve("orders.east.ns.muster")).contains(REMOTE);

        measure("a new service", ofSeconds(3), () -> {
            east.add("pay", "p1");
            home.awaitIds("east/pay", "p1");
        });
        measure("a change", ofSeconds(1), () -> {
            east.add("pay", "p2");
            home.awaitIds("east/pay", "p1", "p2");
        });
        measure("a drain, until all readers have the copies", ofSeconds(2), () -> {
            own.update(InstanceUpdate.none().status(InstanceStatus.DRAINING));
            await().ignoreExceptions().untilAsserted(() -> assertAllShow(readers, REMOTE));
        });

        TcpProxy programs = home.link();
        IntStream.range(0, 6).forEach(i -> home.register(TestSite.instance("orders", "p" + i, 80), programs, LEASE));
        await().until(() -> !home.ids("default/orders").contains("east.e1"));
        measure("a kill of six instances with a lease of 3 s", LEASE.plusSeconds(3), () -> {
            programs.close();
            await().until(() -> home.ids("default/orders").contains("east.e1"));
        });
        assertThat(home.client.lookup("orders").held()).isPositive();
    }

    private Map<String, Callable<String>> readers(ForeignReaders foreign) throws IOException {
        Path routes = host.folder().resolve("routes.conf");
        host.manifest("proxy", """
                kind: technical
                argv: [/bin/sleep, 1000]
                check: [/bin/true]
                reload: [/bin/true]
                routes: {orders: {file: '%s', endpoint: http}}
                """.formatted(routes));
        host.keeper(home.cluster, home.tlsOptions().toArray(String[]::new));
        ServiceView view = home.client.view("orders");
        return Map.of(
                "view",
                        () -> view.instances().stream()
                                .map(ServiceInstance::endpoints)
                                .toList()
                                .toString(),
                "DNS", () -> foreign.resolve("orders.service.muster"),
                "xDS", foreign.followByXds("orders")::get,
                "Eureka", () -> foreign.get("/eureka/apps"),
                "Consul", () -> foreign.get("/v1/health/service/orders?passing"),
                "routes", () -> Files.readString(routes));
    }

    private static void assertAllShow(Map<String, Callable<String>> readers, String address) throws Exception {
        for (var reader : readers.entrySet()) {
            assertThat(reader.getValue().call()).as(reader.getKey()).contains(address);
        }
    }

    @Test
    void fiftyThousandInstancesAreCopiedWithin30SecondsAndThenNothingIsWritten() {
        for (int first = 0; first < 50_000; first += 125) {
            east.client.writeAllDirect(IntStream.range(first, first + 125)
                    .<Change>mapToObj(
                            i -> Change.register(TestSite.instance("service-" + i / 25, "instance-" + i, 1 + i)
                                    .zone("east-1")
                                    .version("1.4.2")
                                    .metadata("team", "checkout")))
                    .toList());
        }
        AtomicReference<Child> mirror = new AtomicReference<>();
        measure("50,000 instances, with the start of the mirror", ofSeconds(30), () -> {
            mirror.set(home.startLargeMirror(file));
            await().pollInterval(ofMillis(250))
                    .until(() -> copies().mapToInt(ServiceSummary::serving).sum() == 50_000);
        });
        assertThat(copies()).hasSize(2_000);
        TestSite.awaitIdle(ofSeconds(15), home, east);

        long revision = home.cluster.node(1).status().position().revision();
        measure("their takeover by a new process", ofSeconds(30), () -> {
            mirror.get().stop();
            home.startLargeMirror(file);
            await().pollInterval(ofMillis(250))
                    .until(() -> copies().allMatch(service -> service.revision() > revision));
        });
        assertThat(copies().mapToInt(ServiceSummary::serving).sum()).isEqualTo(50_000);
    }

    private Stream<ServiceSummary> copies() {
        return home.client.services("east", Consistency.LOCAL);
    }

    private static void measure(String what, Duration limit, Runnable action) {
        long start = System.nanoTime();
        action.run();
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        System.out.println("measured: " + what + ": " + took.toMillis() + " ms");
        assertThat(took).as(what).isLessThan(limit);
    }
}
