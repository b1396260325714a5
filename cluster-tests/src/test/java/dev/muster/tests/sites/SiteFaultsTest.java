// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.sites;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.config.HostPort;
import dev.muster.support.Child;
import dev.muster.sync.reconcile.ReservedNameRules;
import dev.muster.testing.TcpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Mirrors as processes, between three sites with TLS. Most of the time passes in waits for {@code stale}. */
@Tag("nightly")
@Tag("timed")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class SiteFaultsTest {
    private static final Duration STALE = ofSeconds(30);
    private static final String SETTINGS = "stale: 30s\nfailover: {orders: {below: 1}}";

    /** The last confirmation of a list can be so much older than the cut. */
    private static final Duration CONFIRMATION = ofSeconds(5);

    @AutoClose
    private final TestSite home = TestSite.embedded("faults-home");

    @AutoClose
    private final TestSite east = TestSite.embedded("faults-east");

    @AutoClose
    private final TestSite west = TestSite.embedded("faults-west");

    /** The mirror knows one cluster under four names, so that four faults take the time of one. */
    @Test
    void copiesOutlastCutLinksAndMirrorsUntilStaleAndAreReported() throws Exception {
        List<String> lost = List.of("silent", "refusing", "revoked", "denied");
        List<TcpProxy> links = lost.stream().map(name -> east.link()).toList();
        List<String> items = new ArrayList<>();
        lost.forEach(name -> items.add(east.export(name, links.get(items.size()), name, "orders")));
        items.add(west.export("west", west.link(), "home", "orders"));
        Path file = home.sitesFile(SETTINGS, items.toArray(String[]::new));
        east.add("orders", "e1");
        east.add("secret", "s1");
        west.add("orders", "w1");
        Child first = home.startMirror(file);
        lost.forEach(name -> home.awaitIds(name + "/orders", "e1"));
        home.awaitIds("default/orders", "silent.e1");
        home.startMirror(file).awaitOutput("(?s)(contact with the site.*){5}", ofMinutes(1));
        assertThat(home.ids("silent/secret")).isEmpty();
        List<CompletableFuture<Long>> ends =
                lost.stream().map(this::firstRemoval).toList();

        long cut = System.nanoTime();
        Stream.of(TcpProxy.Direction.values()).forEach(links.get(0)::drop);
        links.get(1).close();
        east.succeed("access", "revoke", "mirror-revoked", tokenOf("mirror-revoked"));
        east.succeed("access", "set-role", "mirror-denied", "read:default/other");
        first.pause();
        east.add("orders", "e2");
        home.add("local", "h1");

        home.awaitIds("default/orders", "west.w1");
        ForeignReaders readers = new ForeignReaders(home);
        await().pollInterval(ofMillis(500)).untilAsserted(() -> assertOutageIsShown(readers));
        first.resume();
        for (CompletableFuture<Long> end : ends) {
            assertThat(Duration.ofNanos(end.get(1, TimeUnit.MINUTES) - cut)).isGreaterThan(STALE.minus(CONFIRMATION));
        }

        links.get(0).heal();
        int port = HostPort.parse(links.get(1).endpoint()).port();
        east.cluster.closedWithCluster(TcpProxy.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                east.cluster.node(1).port()));
        Path token = Path.of(items.get(2).replaceFirst(".*token-file: '([^']+)'.*", "$1"));
        Files.delete(token);
        east.succeed("access", "mirror", "revoked", "orders", "--out", token.toString());
        east.succeed("access", "set-role", "mirror-denied", "read:default/orders");
        lost.forEach(name -> home.awaitIds(name + "/orders", "e1", "e2"));
        home.awaitIds("default/orders", "silent.e1", "silent.e2");
    }

    private String tokenOf(String principal) {
        return east.client.access().list().principals().stream()
                .filter(each -> each.name().equals(principal))
                .findFirst()
                .orElseThrow()
                .credentials()
                .get(0)
                .id();
    }

    private void assertOutageIsShown(ForeignReaders readers) throws Exception {
        assertThat(home.run("explain", "orders", "--namespace=silent")).contains("no contact with that site since 20");
        assertThat(home.run("explain", "orders"))
                .contains("it is a copy from the site west, added by failover; the copy is current");
        assertThat(home.run("status"))
                .containsPattern("site revoked: no contact for .*token")
                .contains("site silent: no contact for", "site refusing: no contact for")
                .contains("site denied: there is contact, but it does not send default/orders")
                .contains("site west: the copies of 1 service are current", "default/orders is served from west");
        assertThat(readers.get("/metrics"))
                .contains("muster_site_state{site=\"silent\",state=\"unreachable\"} 1.0")
                .contains(
                        "muster_site_state{site=\"west\",state=\"current\"} 1.0",
                        "muster_site_failovers{rule=\"below\"} 1.0")
                .containsPattern("muster_site_copies_age_seconds\\{site=\"silent\"} [1-9]\\d\\.0");
        assertThat(home.run("doctor"))
                .contains("site silent: no contact", "default/orders is served from west")
                .doesNotContain("site west");
    }

    /** West is restored while the copies at home expire, because both take a minute. */
    @Test
    void sitesThatMirrorEachOtherSettleAndOutlastMirrorsAndARestore() throws Exception {
        TcpProxy toEast = east.link();
        Path file = home.sitesFile(
                SETTINGS, east.export("east", toEast, "home", "*/*"), west.export("west", west.link(), "home", "*/*"));
        east.startMirror(east.sitesFile(
                SETTINGS,
                home.export("home", home.link(), "east", "*/*"),
                west.export("west", west.link(), "east", "*/*")));
        west.startMirror(west.sitesFile(
                SETTINGS,
                home.export("home", home.link(), "west", "*/*"),
                east.export("east", east.link(), "west", "*/*")));
        Child stopped = home.startMirror(file);
        assertNoCopyOfACopy();

        east.add("orders", "e1", "e2", "e3", "e4");
        west.add("pay", "p1", "p2", "p3", "p4");
        home.awaitIds("east/orders", "e1", "e2", "e3", "e4");
        CompletableFuture<Long> removal = firstRemoval("east");
        assertThat(stopped.stop().code()).isZero();
        assertThat(home.run("status")).contains("site east: no mirror is active");
        Child killed = home.startMirror(file);
        killed.awaitOutput("is active", ofMinutes(1));
        Child last = home.startMirror(file);
        toEast.close();
        killed.kill();
        last.awaitOutput("is active", ofMinutes(1));
        TestSite.awaitIdle(ofSeconds(2), home);
        assertThat(removal).isNotDone();

        Path backup = west.cluster.backUp("west.backup");
        west.add("pay", "lost");
        east.awaitIds("west/pay", "lost", "p1", "p2", "p3", "p4");
        last.kill();
        long end = System.nanoTime() + STALE.plusSeconds(65).toNanos();
        west.cluster.destroy();
        west.cluster.restore(backup);
        west.cluster.client().writeDirect(Change.register(TestSite.instance("pay", "new", 1)));
        east.awaitIds("west/pay", "lost", "new", "p1", "p2", "p3", "p4");
        await().pollInterval(ofMillis(500))
                .atMost(Duration.ofNanos(end - System.nanoTime()))
                .untilAsserted(() -> assertThat(services(home)).isEmpty());
        east.awaitIds("west/pay", "new", "p1", "p2", "p3", "p4");
        east.add("orders", "e5");
        west.awaitIds("east/orders", "e1", "e2", "e3", "e4", "e5");
        assertThat(home.run("doctor")).contains("site east: no mirror is active");
        assertThat(new ForeignReaders(home).get("/metrics"))
                .contains("muster_site_state{site=\"east\",state=\"unattended\"} 1.0");
    }

    private void assertNoCopyOfACopy() {
        west.add("orders", "w1");
        for (TestSite site : List.of(home, east)) {
            site.awaitIds("default/orders", "west.w1");
        }
        TestSite.awaitIdle(ofSeconds(3), home, east, west);
        assertThat(services(home)).containsExactly("default/orders", "west/orders");
        west.client.writeDirect(Change.deregister(InstanceKey.of("orders", "w1")));
        TestSite.awaitIdle(ofSeconds(5), home, east, west);
        assertThat(List.of(home, east, west))
                .allSatisfy(site -> assertThat(services(site)).isEmpty());
    }

    @Test
    void mirrorNamesWhatItMayNotDo() throws Exception {
        east.add("orders", "e1");
        east.add("pay", "p1");
        String item = east.export("east", east.link(), "home", "*");
        Path file = home.sitesFile("", item);
        Path untrusting = home.sitesFile("", item.replace(east.tlsFolder() + "/ca.pem", west.tlsFolder() + "/ca.pem"));
        home.succeed(
                "access",
                "set-role",
                "narrow",
                "read",
                "register:muster/mirror*",
                "register:locks/muster.mirror",
                "register:east/pay");
        Child reader = home.startMirror(file, "reader");
        home.startMirror(file, "narrow");

        assertThat(home.run("mirror", "--dry-run", untrusting.toString()))
                .contains("site east: ", "certificate of the node is not accepted");
        assertThat(reader.awaitExit(ofMinutes(1)).code()).as(reader::output).isEqualTo(4);
        home.awaitIds("east/pay", "p1");
        await().untilAsserted(
                        () -> assertThat(home.run("status")).contains("but the local registry refuses east/orders"));
        home.succeed("access", "grant", "narrow", "keeper");
        await().untilAsserted(() -> assertThat(home.run("status")).contains("the copies of 2 services are current"));
    }

    @Test
    void withdrawnServiceKeepsItsCopiesAndStopsNoOther() throws Exception {
        east.add("orders", "e1");
        east.add("pay", "p1");
        home.add("local", "h1");
        Path file = home.sitesFile(
                "", east.export("east", east.link(), "home", "*"), home.export("self", home.link(), "home", "*"));
        Child first = home.startMirror(file);
        home.awaitIds("east/orders", "e1");

        east.succeed("access", "set-role", "mirror-home", "read:default/pay");
        await().untilAsserted(() -> assertThat(home.run("status"))
                .contains(
                        "but it does not send default/orders",
                        "site self: there is contact, but its endpoints lead to the local"));
        east.add("pay", "p2");
        home.awaitIds("east/pay", "p1", "p2");
        first.stop();
        east.add("pay", "p3");
        Child second = home.startMirror(file);
        home.awaitIds("east/pay", "p1", "p2", "p3");
        assertThat(home.ids("east/orders")).containsExactly("e1");

        // A mirror reports one problem for each site, so this problem has to end before the next one.
        east.add("orders", "e2");
        east.succeed("access", "set-role", "mirror-home", "read:default/*");
        home.awaitIds("east/orders", "e1", "e2");
        await().untilAsserted(() -> assertThat(second.output()).contains("site east: the problem has ended"));

        home.succeed("access", "set-role", "blind", "register", "read:muster/*", "read:locks/*");
        home.succeed("access", "grant", "keeper", "blind");
        // The log has only one warning a minute for each site.
        await().untilAsserted(() ->
                assertThat(home.run("status")).containsPattern("the local registry (does not send|refuses) "));
        home.succeed("access", "set-role", "blind", "register", "read:locks/*");
        assertThat(second.awaitExit(ofMinutes(1)).code()).as(second::output).isEqualTo(4);
    }

    /** Returns when a watcher first misses an instance that it has seen. */
    private CompletableFuture<Long> firstRemoval(String site) {
        CompletableFuture<Long> removal = new CompletableFuture<>();
        ServiceView view = home.client.view(site, "orders");
        List<Long> before = creations(view.snapshot());
        var _ = view.onChange(list -> {
            if (!creations(list).containsAll(before)) {
                removal.complete(System.nanoTime());
            }
        });
        return removal;
    }

    private static List<Long> creations(ServiceSnapshot list) {
        return list.serving().stream()
                .map(each -> each.listing().createRevision())
                .toList();
    }

    private static List<String> services(TestSite site) {
        return site.client
                .services()
                .filter(each -> !ReservedNameRules.isNamespace(each.namespace()))
                .map(each -> each.namespace() + "/" + each.service())
                .toList();
    }
}
