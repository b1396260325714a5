// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static dev.muster.client.InstanceStatus.DRAINING;
import static dev.muster.client.InstanceStatus.STARTING;
import static dev.muster.client.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.site.SiteState;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.kubernetes.Slice;
import dev.muster.sync.sites.KubernetesSettings;
import dev.muster.sync.sites.Site;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.run.SimulatedKubernetes.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What mirrors do with the pods of two clusters of Kubernetes under faults, in virtual time. */
@Tag("system")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD)
final class PodMirrorTest {
    private static final String JOINED = "default/search";
    private static final String COPIES = "pods/search";
    private static final String LONGEST = "n".repeat(63);
    private static final Duration STALE = MirroredWorlds.STALE.multipliedBy(2);

    private final MirroredWorlds worlds = new MirroredWorlds(1);
    private final MirroredWorlds.Place home = worlds.places.get(0);
    private final SimulatedKubernetes pods = cluster("pods");
    private final SimulatedKubernetes more = cluster("more");
    private final List<String> log = new ArrayList<>();
    private Host mirror;

    @BeforeEach
    @Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD)
    void start() {
        home.add("search", "host");
        pods.put(slice("a", JOINED, "p1", UP));
        pods.put(slice("b", JOINED, "p2", UP));
        mirror = home.startMirror(log::add);
        within(20, JOINED, "host", "pods.p1", "pods.p2");
        allServeFor(1);
    }

    @AfterEach
    void close() {
        worlds.close();
    }

    @Test
    void terminatingPodDrainsWithinASecondAndAnUnreadyOneNeverServes() {
        pods.put(slice("c", JOINED, "p3", STARTING));
        allServeFor(2);
        pods.put(slice("a", JOINED, "p1", DRAINING));
        within(1, JOINED, "host", "pods.p2");
    }

    @Test
    void podThatMovesBetweenSlicesCausesNoWrite() {
        long revision = home.state().revision();
        pods.put(slice("c", JOINED, "p1", UP));
        allServeFor(1);
        pods.delete("a");
        allServeFor(2);
        assertThat(home.state().revision()).isEqualTo(revision);
    }

    @Test
    void twoClustersKeepTheirCopiesAndCauseNoIdleWrite() {
        assertThat(home.report("more").problem()).contains("it has no Service");
        more.put(slice("a", JOINED, "p1", UP));
        pass(20);
        long revision = home.state().revision();
        stays(340, JOINED, "host", "more.p1", "pods.p1", "pods.p2");
        assertThat(home.state().revision()).isEqualTo(revision);
        assertThat(home.report("more").state(true)).isEqualTo(SiteState.CURRENT);
        assertThat(more.lists).as("two for each namespace").isEqualTo(4);
    }

    @Test
    void podsServeBesideAHostUntilTheirOwnStaleAndAQuietWatchIsNoContact() {
        pods.fault = Fault.NO_STORE;
        allServeFor(17);
        assertThat(home.report("pods").state(true)).isEqualTo(SiteState.UNREACHABLE);
        assertThat(home.report("pods").problem())
                .startsWith("the API server has not finished a list")
                .contains("still served");
        allServeFor((int) STALE.toSeconds() - 25);
        within(10, JOINED, "host");
        within(1, COPIES);
        pods.fault = Fault.NONE;
        within(15, JOINED, "host", "pods.p1", "pods.p2");
    }

    @ParameterizedTest
    @EnumSource(names = {"AWAY", "HALF_LISTS"})
    void mirrorThatRestartsWithoutAWholeListRemovesNothing(Fault fault) {
        pods.fault = fault;
        mirror.kill();
        home.startMirror();
        allServeFor(200);
        assertThat(home.report("pods").state(true)).isEqualTo(SiteState.UNREACHABLE);
        pods.delete("a");
        pods.delete("b");
        pods.put(slice("c", JOINED, "p3", UP));
        pods.fault = Fault.NONE;
        within(70, JOINED, "host", "pods.p3");
    }

    @Test
    void serviceThatIsDeletedWhileNoMirrorRunsIsRemoved() {
        mirror.kill();
        pods.delete("a");
        pods.delete("b");
        home.startMirror();
        within(20, COPIES);
        within(1, JOINED, "host");
    }

    @Test
    void forbiddenNamespaceKeepsItsPodsAndStopsNoOther() {
        pods.forbidden = Set.of("default");
        allServeFor(60);
        pods.put(slice("c", LONGEST + "/" + LONGEST, "p3", UP));
        within(1, "pods-" + LONGEST + "/" + LONGEST, "p3");
        assertThat(home.report("pods").state(true)).isEqualTo(SiteState.INCOMPLETE);
        assertThat(home.report("pods").problem()).contains("the namespace default cannot be read", "403");
    }

    @ParameterizedTest
    @EnumSource(names = {"SWALLOWED_WATCHES", "CLOSED_WATCHES"})
    void brokenWatchesAreReportedAndReplacedByFewLists(Fault fault) {
        pods.fault = fault;
        pods.delete("a");
        within(40, COPIES, "p2");
        pass(60);
        pods.delete("b");
        within(40, COPIES);
        assertThat(pods.lists).isLessThan(32);
        assertThat(home.report("pods").problem()).contains("cannot be watched");
        pods.put(slice("a", JOINED, "p1", UP));
        pods.fault = Fault.NONE;
        pass(45);
        assertThat(home.report("pods").problem()).doesNotContain("cannot be watched");
    }

    @Test
    void changeThatNoWatchShowsArrivesWithTheRegularList() {
        pods.fault = Fault.RESTORED;
        pods.delete("a");
        within(335, COPIES, "p2");
    }

    @Test
    void podThatRegistersItselfIsServedOnceAndItsDrainHolds() {
        ServiceInstance own = ServiceInstance.of("search", "self").endpoint("web", "192.0.2.1", 80);
        home.write(Change.register(own));
        within(1, JOINED, "host", "pods.p2", "self");
        home.write(Change.update(
                InstanceKey.of("search", "self"), InstanceUpdate.none().status(DRAINING)));
        stays(3, JOINED, "host", "pods.p2", "self");
        home.write(Change.deregister(InstanceKey.of("search", "self")));
        within(1, JOINED, "host", "pods.p1", "pods.p2");
    }

    @Test
    void podsWithTheLongestNamesStayDistinct() {
        pods.put(slice("c", JOINED, "x.".repeat(126) + "3", UP));
        pods.put(slice("d", JOINED, "x.".repeat(126) + "4", UP));
        pass(1);
        assertThat(ids(COPIES)).hasSize(4);
        assertThat(ids(JOINED)).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"the site pods", "a rule for " + JOINED})
    void standbyWithAnOlderFileWarnsAndLogsWhatItRemoves(String lack) {
        home.kubernetes.keySet().removeIf(site -> lack.endsWith(site.name()));
        home.rules = List.of();
        home.startMirror(log::add);
        allServeFor(10);
        assertThat(log).anyMatch(line -> line.startsWith("warning: the file: it lacks " + lack));
        mirror.kill();
        within(20, JOINED, "host");
        assertThat(log).containsOnlyOnce("warning: removing copies from " + JOINED + ": the file lacks " + lack);
    }

    @Test
    void onlyANamedServiceNeedsAReadyPod() {
        pods.put(slice("c", "default/job", "p3", STARTING));
        pass(2);
        assertThat(home.report("pods").problem()).isEmpty();
        pods.delete("a");
        pods.put(new Slice("b", new ServiceName("default", "search"), "IPv4", List.of(), List.of()));
        pass(2);
        assertThat(home.report("pods").problem()).startsWith("no pod is ready in default/search;");

        cluster("named", "default/job", "default/absent").put(slice("c", "default/job", "p3", STARTING));
        mirror.kill();
        home.startMirror();
        pass(25);
        assertThat(home.report("named").problem()).startsWith("no pod is ready in default/job, default/absent;");
    }

    @Test
    void portNamesThatSplitAServiceAreAWarning() {
        pass(6);
        assertThat(log).noneMatch(line -> line.contains("ports of"));
        home.write(Change.register(ServiceInstance.of("search", "host").endpoint("web", "192.0.2.9", 80)));
        pass(6);
        assertThat(log)
                .anyMatch(line -> line.contains(JOINED + " have the endpoints [http] and its own instances [web]"));
    }

    @Test
    void standbyWarnsBeforeAndAtTheLimitOfItsMemory() {
        home.podBytes = 7_000;
        home.startMirror(log::add);
        pass(10);
        assertThat(log)
                .filteredOn(line -> line.startsWith("warning: memory: the pods use 8"))
                .hasSize(1);
        pods.fault = Fault.RESTORED;
        pods.put(slice("c", JOINED, "p3", UP));
        pass(350);
        assertThat(log).anyMatch(line -> line.contains("too many pods"));
    }

    @Test
    void eachOutageAndItsFirstRefusalAreLogged() {
        pods.fault = Fault.AWAY;
        pass(16);
        pods.fault = Fault.NONE;
        pass(11);
        pods.fault = Fault.AWAY;
        pass(16);
        pods.forbidden = Set.of("default");
        pass(15);
        String warning = "warning: no contact with the site pods: ";
        assertThat(log)
                .filteredOn(line -> line.startsWith(warning))
                .containsExactly(warning + "no connection", warning + "no connection", warning + "403");
    }

    private SimulatedKubernetes cluster(String name) {
        return cluster(name, "default/*", LONGEST + "/*");
    }

    private SimulatedKubernetes cluster(String name, String... services) {
        SimulatedKubernetes cluster = new SimulatedKubernetes(worlds.scheduler.newHost(name));
        KubernetesSettings settings = new KubernetesSettings("", "", KubernetesSettings.Family.IPV4, STALE);
        home.kubernetes.put(
                new Site(
                        name,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        new ServicePatterns(List.of(services)),
                        Optional.of(settings)),
                cluster);
        return cluster;
    }

    /** The name of the pod ends with the last digit of its address. */
    private static Slice slice(String name, String service, String pod, InstanceStatus status) {
        String[] parts = service.split("/", -1);
        return new Slice(
                name,
                new ServiceName(parts[0], parts[1]),
                "IPv4",
                List.of(new Slice.Port("", "TCP", "", 80)),
                List.of(new Slice.Target("192.0.2." + pod.charAt(pod.length() - 1), pod, pod, "n1", "z1", status)));
    }

    private void allServeFor(int seconds) {
        stays(seconds, JOINED, "host", "pods.p1", "pods.p2");
    }

    private void within(int seconds, String service, String... expected) {
        worlds.scheduler.runUntil(() -> ids(service).equals(List.of(expected)), Duration.ofSeconds(seconds));
        assertThat(ids(service)).as("%s within %d s", service, seconds).containsExactly(expected);
    }

    private void stays(int seconds, String service, String... expected) {
        worlds.scheduler.runUntil(() -> !ids(service).equals(List.of(expected)), Duration.ofSeconds(seconds));
        assertThat(ids(service)).as("%s for %d s", service, seconds).containsExactly(expected);
    }

    private void pass(int seconds) {
        worlds.scheduler.runFor(Duration.ofSeconds(seconds));
    }

    private List<String> ids(String service) {
        return MirroredWorlds.ids(home.state(), service);
    }
}
