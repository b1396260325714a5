// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static dev.muster.client.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What callers and the registry see when a keeper applies changed manifests. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
final class ApplyTest {
    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final SmallService app = new SmallService(host);

    @RegisterExtension
    final KeeperHost other = new KeeperHost();

    @Test
    void badVersionsFailNoCallAndAllDeploymentsAreLogged(TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1");
        app.keep(cluster);
        long pid = app.unit().pid();
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            host.manifest("app", app.manifest("exits").replace("server.mjs", "missing.mjs"));
            assertThat(Apply.begin(host).fails()).contains("exit 1", "Cannot find module");
            app.holdBack("unready");
            assertThat(app.apply("unready", "start: 3s").fails()).contains("pid " + pid + " (version v1) serves on");
            long incarnation = app.assertRuns(client, "v1", UP).listing().incarnation();

            app.apply("v2").succeeds();
            assertThat(app.assertRuns(client, "v2", UP).listing().incarnation()).isEqualTo(incarnation);
            callers.assertNoneFailed();
        }
        await().untilAsserted(() -> assertThat(client.events()
                        .list(EventQuery.all().service(app.name()).types(EventType.CLIENT)))
                .extracting(RegistryEvent::kind)
                .containsExactly(
                        "deployment_started",
                        "deployment_failed",
                        "deployment_started",
                        "deployment_failed",
                        "deployment_started",
                        "deployment_succeeded"));
        assertNoLoss(client);
    }

    @Test
    void slowCallsCompleteInAProgramWithoutASignalHandler(TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1");
        app.keep(cluster);
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.slow(proxy, view)) {
            app.apply("v2").succeeds();
            callers.assertNoneFailed();
        }
        app.assertRuns(client, "v2", UP);
    }

    @ParameterizedTest(name = "one copy by \"{0}\"")
    @ValueSource(strings = {"copies: 1", ""})
    void oneCopyBecomesThreeAndOneAgain(String one, TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1", one);
        app.keep(cluster);
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            app.apply("v1", "copies: 3").succeeds();
            assertThat(app.versions().running()).hasSize(3);
            await().untilAsserted(() -> assertThat(view.instances())
                    .extracting(ServiceInstance::id)
                    .containsExactlyInAnyOrder("app-1", "app-2", "app-3"));

            app.apply("v1", one).succeeds();
            assertThat(app.versions().running()).hasSize(1);
            await().untilAsserted(() -> assertThat(app.listed(client)).hasSize(1));
            callers.assertNoneFailed();
        }
        assertNoLoss(client);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"overlap: true", "overlap: false"})
    void maintenanceAndADrainCoverTheSuccessor(String overlap, TestCluster cluster) throws IOException {
        MusterClient client = cluster.client();
        app.define("v1", overlap);
        app.keep(cluster);
        InstanceKey key = app.listed(client).get(0).key();

        for (MaintenanceScope scope : List.of(MaintenanceScope.host("127.0.0.1"), MaintenanceScope.instance(key))) {
            String version = scope.host().isEmpty() ? "v3" : "v2";
            client.maintenance().start(scope, "a test");
            deployUnseen(client, version, overlap);
            client.maintenance().end(scope);
            await().untilAsserted(() -> app.assertRuns(client, version, UP));
        }

        client.writeDirect(Change.update(key, InstanceUpdate.none().status(InstanceStatus.DRAINING)));
        deployUnseen(client, "v4", overlap);
        client.writeDirect(Change.update(key, InstanceUpdate.none().status(UP)));
        app.assertRuns(client, "v4", UP);
    }

    /** Asserts that the instance does not serve at any revision. */
    private void deployUnseen(MusterClient client, String version, String overlap) throws IOException {
        long covered = app.listed(client).get(0).listing().modifyRevision();
        app.apply(version, overlap).succeeds();
        app.assertRuns(client, version, InstanceStatus.DRAINING);
        assertThat(client.events()
                        .list(EventQuery.all().service(app.name()))
                        .filter(event -> event.revision() > covered)
                        .flatMap(event -> event.status().stream()))
                .isNotEmpty()
                .doesNotContain(UP);
    }

    @Test
    void changedIdFailsNoCall(TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1");
        app.keep(cluster);
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            app.apply("v2", "  id: second").succeeds();
            assertThat(app.assertRuns(client, "v2", UP).id()).isEqualTo("second");
            app.apply("v2", "  id: third").succeeds();
            await().untilAsserted(() ->
                    assertThat(app.assertRuns(client, "v2", UP).id()).isEqualTo("third"));
            callers.assertNoneFailed();
        }
        assertNeverEmpty(client);
        assertNoLoss(client);
    }

    @ParameterizedTest(name = "from v1 to {0}")
    @ValueSource(strings = {"v2", "v1"})
    void idOfAnotherHostFailsTheCommandAndNoCall(String version, TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1");
        app.keep(cluster);
        other.manifest(
                "taken",
                new SmallService(other).manifest("foreign").replaceFirst("service: .*", "service: " + app.name()));
        other.keeper(cluster, "--host=other-" + app.name(), Versions.freePorts());
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            await("both hosts serve").until(() -> view.instances().size() == 2);

            assertThat(app.apply(version, "  id: taken").fails()).contains("has registered");

            assertThat(client.lookup(app.name()).instances())
                    .extracting(each -> each.id() + " " + each.version())
                    .containsExactlyInAnyOrder("app v1", "taken foreign");
            assertThat(app.versions().running()).containsExactly("v1");
            callers.assertNoneFailed();
        }
    }

    @Test
    void unitWithoutAProcessKeepsItsIdIfAnotherHostHasTheNewOne(TestCluster cluster) {
        MusterClient client = cluster.client();
        String manifest = """
                register: {service: %s, id: ID, endpoints: {sql: {host: 127.0.0.1, port: 5432}}}
                ready: {exec: [/bin/true], timeout: 5s}
                """.formatted(app.name());
        host.manifest("db", manifest.replace("ID", "own"));
        other.manifest("db", manifest.replace("ID", "taken"));
        other.keeper(cluster, "--host=other-" + app.name());
        app.keep(cluster);
        awaitServing(client, "own", "taken");

        host.manifest("db", manifest.replace("ID", "taken"));
        assertThat(Apply.begin(host).fails()).contains("has registered");
        awaitServing(client, "own", "taken");

        host.manifest("db", manifest.replace("ID", "free"));
        Apply.begin(host).succeeds();
        awaitServing(client, "free", "taken");
    }

    private void awaitServing(MusterClient client, String... ids) {
        await().untilAsserted(() -> assertThat(client.lookup(app.name()).instances())
                .extracting(ServiceInstance::id)
                .containsExactlyInAnyOrder(ids));
    }

    @Test
    void reloadThatNginxRejectsInSilenceFailsTheCommandAndNoCall(TestCluster cluster) throws Exception {
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1");
        app.keep(cluster);
        try (ServiceView view = cluster.client().view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            Files.writeString(
                    host.folder().resolve("routes/busy.conf"),
                    "server { listen 127.0.0.1:" + app.unit().port() + "; }");
            assertThat(app.apply("v2").fails()).contains("has not loaded the new routes", "serves on");
            callers.assertNoneFailed();
        }
    }

    @Test
    void lastCopyOutsideMaintenanceIsRemovedOnlyByForce(TestCluster cluster) throws IOException {
        app.define("v1", "copies: 2");
        app.keep(cluster);
        awaitServing(cluster.client(), "app-1", "app-2");
        cluster.client().maintenance().start(MaintenanceScope.instance(InstanceKey.of(app.name(), "app-1")), "");

        assertThat(app.apply("v1", "copies: 1").fails()).contains("no other copy would serve");
        assertThat(app.versions().running()).hasSize(2);
        Apply.forced(host).succeeds();
        assertThat(app.versions().running()).hasSize(1);
    }

    @Test
    void copyServesOnIfMaintenanceTakesTheOtherOneBeforeItsStop(TestCluster cluster) throws IOException {
        String[] keys = {"copies: 2", "overlap: false", "drain: 20s"};
        app.define("v1", keys);
        app.keep(cluster);
        awaitServing(cluster.client(), "app-1", "app-2");
        Apply apply = app.apply("v2", keys).awaitStep("draining the old process");

        cluster.client().maintenance().start(MaintenanceScope.instance(InstanceKey.of(app.name(), "app-2")), "");

        assertThat(apply.fails()).contains("no other copy would serve", "serves on");
        awaitServing(cluster.client(), "app-1");
    }

    @Test
    void proxyWeightAndRouteNeedNoNewProcess(TestCluster cluster) throws IOException {
        MusterClient client = cluster.client();
        app.define("v1");
        app.keep(cluster);
        long pid = app.unit().pid();

        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        Apply.begin(host).succeeds();
        proxy.awaitRoutes();
        long nginx = host.pid("nginx");

        Path route = host.folder().resolve("further.conf");
        host.manifest(
                "nginx",
                Files.readString(host.folder().resolve("manifests/nginx.yaml"))
                        .replace(
                                "routes: {",
                                "routes: {further: {service: %s, file: '%s'}, ".formatted(app.name(), route)));
        app.apply("v1", "  weight: 7").succeeds();

        for (Path file : List.of(route, host.folder().resolve("routes/edge.conf"))) {
            await().untilAsserted(() ->
                    assertThat(file).content().contains(":" + app.unit().port(), "weight=7"));
        }
        assertThat(app.assertRuns(client, "v1", UP).weight()).isEqualTo(7);
        assertThat(List.of(app.unit().pid(), host.pid("nginx"))).containsExactly(pid, nginx);
    }

    @Test
    @ClusterTest(
            embedded = true,
            nodes = 1,
            settings = {"expiry.budget-percent=100", "http.hosts=shutdown.example.com"})
    void shutdownIsNoLossAndTheNextKeeperStartsTheUnits(TestCluster cluster) throws IOException {
        MusterClient client = cluster.client();
        app.define("v1");
        Child keeper = app.keep(cluster, "--lease=4s");
        long lease = app.listed(client).get(0).listing().lease();

        await("the shutdown")
                .until(() ->
                        Apply.send(host, Map.of("do", "shutdown")).get("done").getAsBoolean());
        keeper.kill();

        assertThat(app.versions().running()).isEmpty();
        await("the end of the lease")
                .until(() -> client.events()
                        .list(EventQuery.all().types(EventType.LEASE_EXPIRED, EventType.SESSION_EXPIRED))
                        .anyMatch(event -> event.lease() == lease || event.session() == lease));
        assertThat(client.events()
                        .list(EventQuery.all()
                                .namespace("muster")
                                .service("keeper")
                                .id(app.name())))
                .extracting(RegistryEvent::type)
                .containsExactly(EventType.INSTANCE_REGISTERED, EventType.INSTANCE_DEREGISTERED);
        assertNoLoss(client);

        app.keep(cluster);
        app.assertRuns(client, "v1", UP);
    }

    /** Finds also a gap that is too short for a call to hit it. */
    private void assertNeverEmpty(MusterClient client) {
        Set<InstanceKey> serving = new HashSet<>();
        Map<Long, Integer> counts = new TreeMap<>();
        client.events()
                .list(EventQuery.all().service(app.name()))
                .filter(event -> event.type() != EventType.CLIENT)
                .forEach(event -> {
                    InstanceKey key = event.key().orElseThrow();
                    if (event.status().equals(Optional.of(UP))) {
                        serving.add(key);
                    } else {
                        serving.remove(key);
                    }
                    counts.put(event.revision(), serving.size());
                });
        assertThat(counts.values().stream().dropWhile(count -> count == 0))
                .as("serving instances at each revision")
                .isNotEmpty()
                .doesNotContain(0);
    }

    private void assertNoLoss(MusterClient client) {
        assertThat(client.fleet().losses("", app.name(), "").entries()).isEmpty();
    }
}
