// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RouteFileUpdaterTest {
    @TempDir
    Path folder;

    private final FakeServiceView view = new FakeServiceView();
    private final List<String> calls = new ArrayList<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private Supplier<Integer> check = () -> 0;
    private final Set<String> resolvable = new HashSet<>();
    private final Map<InstanceKey, Readiness> own = new HashMap<>();
    private boolean runs = true;
    private boolean hasOwnInstance;
    private Path file;
    private RouteFileUpdater routes;

    @BeforeEach
    void createFiles() throws IOException {
        file = folder.resolve("orders.conf");
        Files.createDirectories(folder.resolve("good"));
        routes = createRoutes(Optional.of(view));
    }

    @Test
    void fileIsWrittenCheckedAndRead() throws IOException {
        view.setInstances(instance("a", 1001), instance("b", 1002));
        routes.tick();

        assertThat(Files.readString(file)).contains("""
                upstream orders {
                    server 10.0.0.1:1001 weight=100;
                    server 10.0.0.1:1002 weight=100;
                }
                """);
        assertThat(calls).containsExactly("check", "reload");
        routes.tick();
        assertThat(calls).containsExactly("check", "reload");
    }

    @Test
    void routesWaitAWhileForTheKeepersOwnInstances() {
        view.setInstances(instance("a", 1001));
        routes.tick();
        hasOwnInstance = true;
        view.setInstances();

        routes.tick();
        assertThat(text()).contains("1001");
        now = now.plusSeconds(10);
        routes.tick();
        assertThat(text()).doesNotContain("1001");
    }

    @Test
    void fileStandsThereWhenItIsChecked() {
        List<String> seen = new ArrayList<>();
        check = () -> {
            seen.add(text());
            return 0;
        };
        view.setInstances(instance("a", 1001));
        routes.tick();

        assertThat(seen).singleElement().asString().contains("server 10.0.0.1:1001");
    }

    @Test
    void whatDoesNotServeIsLeftOut() {
        view.setInstances(instance("a", 1001), instance("b", 1002));
        routes.tick();
        view.setInstances(instance("a", 1001).status(InstanceStatus.DRAINING), instance("b", 1002));
        routes.tick();

        assertThat(text()).doesNotContain("1001").contains("1002");
        view.setInstances(instance("b", 1002).status(InstanceStatus.DOWN));
        routes.tick();
        assertThat(text()).doesNotContain("1002").contains("server 127.0.0.1:1 down;");
    }

    @Test
    void refusedRoutesAreTakenBackAndToldOnce() throws IOException {
        view.setInstances(instance("a", 1001));
        routes.tick();
        calls.clear();
        check = () -> 1;
        view.setInstances(instance("b", 1002));
        routes.tick();
        routes.tick();

        assertThat(text()).contains("1001").doesNotContain("1002");
        assertThat(calls)
                .containsExactly(
                        "check",
                        "check",
                        "the new routes to orders were not activated, and the previous ones stay: the check ended with 1:"
                                + " host not found");
        assertThat(Files.readString(folder.resolve("good/orders.refused"))).contains("1002");
    }

    @Test
    void refusedRoutesAreTriedAgainLater() {
        check = () -> 1;
        view.setInstances(instance("b", 1002));
        routes.tick();
        check = () -> 0;
        now = now.plusSeconds(31);
        view.setAge(Duration.ofSeconds(31));
        routes.tick();

        assertThat(text()).contains("1002");
        assertThat(age(routes)).isEqualTo(Duration.ofSeconds(31));
    }

    @Test
    void anInstanceThatCannotBeLookedUpIsLeftOutAndTheOthersFollowTheRegistry() {
        check = this::checkNames;
        view.setInstances(instance("a", 1001), instanceWithHost("laptop", "laptop"));
        routes.tick();
        assertThat(text()).contains("1001").doesNotContain("laptop");
        assertThat(calls)
                .endsWith(
                        "reload",
                        "the routes to orders do not contain laptop at laptop:80, but all others: host not found");
        assertThat(routes.states().get(0).problem()).contains("do not contain laptop at laptop:80");

        calls.clear();
        view.setInstances(instance("b", 1002), instanceWithHost("laptop", "laptop"));
        routes.tick();
        assertThat(text()).contains("1002").doesNotContain("1001", "laptop");
        assertThat(calls).as("the rejected upstream is left out of the check").containsExactly("check", "reload");

        calls.clear();
        now = now.plusSeconds(31);
        routes.tick();
        assertThat(calls)
                .as("the check is repeated, but the problem is reported only once")
                .containsOnly("check");
        resolvable.add("laptop");
        now = now.plusSeconds(31);
        routes.tick();
        assertThat(text()).contains("1002", "laptop");
        assertThat(routes.states().get(0).problem()).isEmpty();
    }

    @Test
    void fewChecksFindTheBadOnesAmongMany() {
        check = this::checkNames;
        List<ServiceInstance> all = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            all.add(i == 77 || i == 140 ? instanceWithHost("bad-" + i, "bad-" + i) : instance("a" + i, 1000 + i));
        }
        view.setInstances(all.toArray(ServiceInstance[]::new));
        routes.tick();

        assertThat(text().lines().filter(line -> line.contains("server"))).hasSize(198);
        assertThat(calls).filteredOn("check"::equals).hasSizeLessThan(40);
    }

    @Test
    void oneBadRouteDoesNotStopTheOthers() throws IOException {
        check = this::checkNames;
        FakeServiceView billing = new FakeServiceView();
        Path other = folder.resolve("billing.conf");
        RouteFileUpdater both = new RouteFileUpdater(
                List.of(
                        new Manifest.Route("orders", "", "orders", "http", file, Optional.empty()),
                        new Manifest.Route("billing", "", "billing", "http", other, Optional.empty())),
                folder.resolve("good"),
                route -> Optional.of(route.name().equals("orders") ? view : billing),
                new Proxy(),
                () -> now,
                Runnable::run,
                Runnable::run);
        view.setInstances(instanceWithHost("laptop", "laptop"));
        billing.setInstances(instance("b", 1002));
        both.tick();

        assertThat(file).doesNotExist();
        assertThat(other).content().contains("1002");
        assertThat(calls).contains("reload").last().asString().contains("the new routes to orders were not activated");
    }

    @Test
    void aProxyThatRunsKeepsItsInstancesWhenNoNameCanBeLookedUp() {
        check = this::checkNames;
        resolvable.addAll(List.of("one", "two"));
        view.setInstances(instanceWithHost("a", "one"));
        routes.tick();
        resolvable.clear();
        view.setInstances(instanceWithHost("a", "one"), instanceWithHost("b", "two"));
        routes.tick();

        assertThat(text()).contains("server one:80").doesNotContain("two");
    }

    @Test
    void aProxyThatEndedCanStartWithoutTheNamesThatCannotBeLookedUpAnyMore() {
        check = this::checkNames;
        resolvable.add("one");
        view.setInstances(instanceWithHost("a", "one"));
        routes.tick();
        resolvable.clear();
        runs = false;
        routes.tick();
        assertThat(text()).doesNotContain("one:80").contains("server 127.0.0.1:1 down;");

        resolvable.add("one");
        runs = true;
        now = now.plusSeconds(31);
        routes.tick();
        assertThat(text()).contains("server one:80");
    }

    /** Behaves like nginx, which rejects the whole configuration if it cannot resolve a single host name. */
    private int checkNames() {
        Matcher names = Pattern.compile("server ([a-z][a-z0-9-]*):").matcher(Files.exists(file) ? text() : "");
        return names.results().allMatch(name -> resolvable.contains(name.group(1))) ? 0 : 1;
    }

    private static ServiceInstance instanceWithHost(String id, String host) {
        return ServiceInstance.of("orders", id).endpoint("http", host, 80);
    }

    @Test
    void firstRoutesThatAreRefusedLeaveNoFile() {
        check = () -> 1;
        view.setInstances(instance("b", 1002));
        routes.tick();

        assertThat(file).doesNotExist();
    }

    @Test
    void proxyThatDoesNotRunIsNotToldToRead() {
        runs = false;
        view.setInstances(instance("a", 1001));
        routes.tick();

        assertThat(text()).contains("1001");
        assertThat(calls).containsExactly("check");
    }

    @Test
    void routesStayAndAgeWhileTheRegistryIsAwayAndUnderTheNextKeeperToo() throws IOException {
        view.setInstances(instance("a", 1001));
        routes.tick();
        assertThat(age(routes)).isEqualTo(Duration.ZERO);
        now = now.plusSeconds(60);
        routes.tick();
        assertThat(age(routes)).isEqualTo(Duration.ZERO);
        now = now.plusSeconds(20);
        view.setAge(Duration.ofSeconds(20));
        routes.tick();
        assertThat(age(routes)).isEqualTo(Duration.ofSeconds(20));

        RouteFileUpdater next = createRoutes(Optional.of(new FakeServiceView()));
        next.tick();
        assertThat(text()).contains("1001");
        assertThat(age(next)).isEqualTo(Duration.ofSeconds(20));
    }

    @Test
    void keeperThatEndedDuringATryIsFollowedByOneThatPutsTheGoodRoutesBack() throws IOException {
        view.setInstances(instance("a", 1001));
        routes.tick();
        String good = text();
        Files.writeString(file, "half of");
        createRoutes(Optional.empty());

        assertThat(text()).isEqualTo(good);
    }

    @Test
    void nothingThatIsNoHostGetsIntoTheText() {
        view.setInstances(
                instance("a", 1001),
                ServiceInstance.of("orders", "evil").endpoint("http", "1.1.1.1; } include /etc/passwd", 1),
                ServiceInstance.of("orders", "six").endpoint("http", "fe80::1", 1006),
                instance("none", 1007).weight(0));
        routes.tick();

        assertThat(text()).doesNotContain("include", "1007").contains("server [fe80::1]:1006");
    }

    @Test
    void templateSaysWhatIsWritten() {
        String text = new RouteTemplate("backend ${service}\n  server ${host}_${port} ${host}:${port}\n${none}  none\n")
                .text("orders", RouteTemplate.upstreams("http", List.of(instance("a", 1), instance("b", 2))));

        assertThat(text).isEqualTo("backend orders\n  server 10.0.0.1_1 10.0.0.1:1\n  server 10.0.0.1_2 10.0.0.1:2\n");
    }

    @Test
    void busyInstancesAreUsedOnlyWhileNoOtherServes() {
        ServiceInstance first = ownDown("a", 1001, Readiness.BUSY);
        ServiceInstance ofOtherHost = instance("c", 1003).status(InstanceStatus.DOWN);

        assertThat(routesTo(first, instance("b", 1002))).contains("1002").doesNotContain("1001");
        assertThat(routesTo(first, ownDown("b", 1002, Readiness.BUSY), ofOtherHost))
                .contains("1001", "1002")
                .doesNotContain("1003");
    }

    @Test
    void busyInstanceIsUsedIfTheCheckRejectsAllOthers() {
        check = () -> text().contains("1002") ? 1 : 0;
        assertThat(routesTo(instance("a", 1001), instance("b", 1002))).doesNotContain("1002");

        assertThat(routesTo(ownDown("a", 1001, Readiness.BUSY), instance("b", 1002)))
                .contains("1001");
    }

    @Test
    void busyInstanceLeavesWhenItIsDrainedOrFails() {
        ServiceInstance busy = ownDown("a", 1001, Readiness.BUSY);

        assertThat(routesTo(busy.status(InstanceStatus.DRAINING))).doesNotContain("1001");
        assertThat(routesTo(busy.weight(0))).doesNotContain("1001");
        assertThat(routesTo(busy)).contains("1001");
        assertThat(routesTo(ownDown("a", 1001, Readiness.UNAVAILABLE))).doesNotContain("1001");
    }

    @Test
    void busyInstanceStaysWithoutAReloadUntilTheListShowsItsRecovery() {
        String before = routesTo(instance("a", 1001));

        assertThat(routesTo(ownDown("a", 1001, Readiness.BUSY))).isEqualTo(before);
        ServiceInstance ready = ownDown("a", 1001, Readiness.READY);
        assertThat(routesTo(ready)).isEqualTo(before);
        assertThat(routesTo(ready.status(InstanceStatus.UP))).isEqualTo(before);
        assertThat(calls).containsExactly("check", "reload");
        assertThat(routesTo(ready)).as("set to DOWN by an operator").doesNotContain("1001");
    }

    @Test
    void nextKeeperNeitherEmptiesNorFillsARouteForAnUnknownReason() throws IOException {
        for (Readiness known : List.of(Readiness.BUSY, Readiness.UNAVAILABLE)) {
            String before = routesTo(ownDown("a", 1001, known));
            routes = createRoutes(Optional.of(view));

            assertThat(routesTo(ownDown("a", 1001, Readiness.POSSIBLY_BUSY))).isEqualTo(before);
        }
    }

    private ServiceInstance ownDown(String id, int port, Readiness readiness) {
        ServiceInstance down = instance(id, port).status(InstanceStatus.DOWN);
        own.put(down.key(), readiness);
        return down;
    }

    private String routesTo(ServiceInstance... instances) {
        view.setInstances(instances);
        routes.tick();
        return text();
    }

    private RouteFileUpdater createRoutes(Optional<FakeServiceView> from) throws IOException {
        return new RouteFileUpdater(
                List.of(new Manifest.Route("orders", "", "orders", "http", file, Optional.empty())),
                folder.resolve("good"),
                route -> from.map(each -> each),
                new Proxy(),
                () -> now,
                Runnable::run,
                Runnable::run);
    }

    private final class Proxy implements RouteFileUpdater.Proxy {
        @Override
        public RouteFileUpdater.Check check() {
            calls.add("check");
            int code = check.get();
            return new RouteFileUpdater.Check(code, code == 0 ? "" : "host not found");
        }

        @Override
        public int reload() {
            calls.add("reload");
            return 0;
        }

        @Override
        public boolean isRunning() {
            return runs;
        }

        @Override
        public boolean lacksOwnInstance(ServiceSnapshot list) {
            return hasOwnInstance && list.serving().isEmpty();
        }

        @Override
        public Map<InstanceKey, Readiness> ownInstances() {
            return own;
        }

        @Override
        public void routesRejected(String why) {
            calls.add(why);
        }
    }

    private String text() {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Duration age(RouteFileUpdater routes) {
        return routes.states().get(0).age().orElseThrow();
    }

    private static ServiceInstance instance(String id, int port) {
        return ServiceInstance.of("orders", id).endpoint("http", "10.0.0.1", port);
    }
}
