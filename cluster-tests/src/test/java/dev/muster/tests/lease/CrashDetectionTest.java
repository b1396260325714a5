// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.config.node.Ports;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Programs;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Crash detection with real processes and TLS. Most cases have so few clients that the rule for many closed connections hides no mistake. */
@Tag("nightly")
@Tag("timed")
@ClusterTest(tls = ClusterTest.Tls.REQUIRED)
final class CrashDetectionTest {
    /** Longer than a grace and a commit. */
    private static final Duration AFTERMATH = Duration.ofMillis(1_500);

    private static final Path EXAMPLES = Path.of("../examples/target").toAbsolutePath();

    private final List<MusterClient> clients = new ArrayList<>();
    private TestCluster cluster;
    private MusterClient observer;
    private String service;

    /** One instance stays in any case, so that each other one can be hidden. */
    @BeforeEach
    void registerOne(TestCluster running, TestInfo test) {
        cluster = running;
        observer = cluster.client();
        service = "s" + Integer.toHexString(test.getDisplayName().hashCode());
        observer.writeDirect(Change.register(instance("fixed")));
    }

    @Test
    void faultsOfNodesHideNobody() {
        cluster.nodes().forEach(node -> register(builder -> builder.endpoints(node.endpoint())));

        for (TestNode node : cluster.nodes()) {
            node.stop();
            awaitClients();
            cluster.heal();
        }
        cluster.awaitLeader().kill();
        awaitClients();
        cluster.heal();
        cluster.followers().get(0).kill();
        awaitClients();

        assertNoChangeFor(AFTERMATH);
    }

    @Test
    void reloadAndRestartOfAProxyHideNobody() throws IOException {
        Haproxy proxy = registerThroughProxy(30);

        proxy.reload();
        awaitClients();
        assertNoChangeFor(AFTERMATH);

        proxy.close();
        assertNoChangeFor(AFTERMATH);
        proxy.start();
        awaitClients();
        assertNoChangeFor(AFTERMATH);
    }

    @Test
    void resetOfSingleConnectionsHidesNobody() throws IOException {
        Haproxy proxy = registerThroughProxy(3);

        for (int reset = 0; reset < 6; reset++) {
            await().until(() -> proxy.connections().size() == clients.size());
            proxy.reset(proxy.connections().get(reset % clients.size()));
            assertNoChangeFor(AFTERMATH);
        }
    }

    @Test
    void pauseOfAClientHidesNobodyButItsCrashDoes() {
        Child process = Holders.withDefaults(cluster, cluster.followers().get(0).endpoint(), service, "paused");

        process.pause();
        assertNoChangeFor(Duration.ofSeconds(5));
        process.resume();
        assertNoChangeFor(AFTERMATH);

        process.kill();
        awaitChanges("INSTANCE_UPDATED DOWN");
        assertThat(observer.explain(LookupQuery.of(service)).toString())
                .contains("has probably crashed")
                .doesNotContain("an operator");
    }

    @Test
    void singleClientThatCannotReconnectIsHiddenUntilItDoes() throws IOException {
        Haproxy proxy = registerThroughProxy(1);

        proxy.close();
        awaitChanges("INSTANCE_UPDATED DOWN");
        proxy.start();

        awaitChanges("INSTANCE_UPDATED DOWN", "INSTANCE_UPDATED UP");
        await().untilAsserted(() -> assertThat(metricsOfLeader()).contains("muster_false_suspicions_total 1"));
    }

    @Test
    @ClusterTest(embedded = true, nodes = 1, settings = "crash.detection=off")
    void settingSwitchesItOff() {
        Holders.withDefaults(cluster, cluster.awaitLeader().endpoint(), service, "killed")
                .kill();

        awaitChanges("INSTANCE_EXPIRED");
    }

    /** At a follower, the end of the call to the leader races with the news of the closed connection. */
    @Test
    @ClusterTest(embedded = true, settings = "crash.grace=100ms")
    void followerReportsEachClosedConnection() {
        for (int crash = 0; crash < 40; crash++) {
            String id = "i" + crash;
            observer.writeDirect(Change.register(instance("fixed-" + crash)));
            try (TcpProxy proxy = TcpProxy.create(cluster.followers().get(0).port())) {
                register(builder -> builder.endpoints(proxy.endpoint()).discovery(false));
            }

            await("the crash of " + id)
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> changes(EventQuery.all().id(id)), all -> all.contains("INSTANCE_UPDATED DOWN"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "leader,   --spring.main.banner-mode=off,                        INSTANCE_UPDATED DOWN",
        "follower, --spring.main.banner-mode=off,                        INSTANCE_UPDATED DOWN",
        "leader,   --muster.sessionTtl=4s,                               INSTANCE_EXPIRED",
        "follower, --muster.session-ttl=1m --muster.crash-detection=true, INSTANCE_UPDATED DOWN"
    })
    void killedSpringServiceIsHiddenUnlessItHasItsOwnTtl(String home, String options, String change)
            throws IOException {
        if (!Files.exists(EXAMPLES.resolve("run.classpath"))) {
            throw Programs.skipped("the examples are not built; use the profile applications");
        }
        TlsFiles tls = cluster.tls().orElseThrow();
        List<String> command = new ArrayList<>(List.of(
                Jvm.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                EXAMPLES.resolve("classes") + ":" + Files.readString(EXAMPLES.resolve("run.classpath")),
                "dev.muster.examples.orders.Orders",
                "--spring.application.name=" + service,
                "--muster.endpoints="
                        + (home.equals("leader")
                                        ? cluster.awaitLeader()
                                        : cluster.followers().get(0))
                                .endpoint(),
                "--muster.tls.ca=" + tls.authorities(),
                "--muster.tls.cert=" + tls.certificate().orElseThrow(),
                "--muster.tls.key=" + tls.key().orElseThrow()));
        command.addAll(List.of(options.split(" ", -1)));
        Path log = cluster.folder().resolve(service + ".log");
        Child process = Child.of(command).start(log);
        int before;
        try {
            await("it serves, see " + log)
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> observer.lookup(service).instances().size() == 2);
            before = changes().size();
        } finally {
            process.kill();
        }

        assertThat(await().until(this::changes, all -> all.size() > before).get(before))
                .isEqualTo(change);
    }

    private Haproxy registerThroughProxy(int count) throws IOException {
        Haproxy proxy = cluster.closedWithCluster(new Haproxy(cluster));
        for (int i = 0; i < count; i++) {
            register(builder -> builder.endpoints(proxy.endpoint()).discovery(false));
        }
        return proxy;
    }

    private void register(UnaryOperator<MusterClient.Builder> endpoints) {
        MusterClient client =
                cluster.clientOf(builder -> endpoints.apply(builder).crashDetection(true));
        client.register(instance("i" + clients.size()));
        clients.add(client);
    }

    /** Waits until each session works. */
    private void awaitClients() {
        clients.forEach(client -> client.write(Change.register(
                ServiceInstance.of("other", "i" + clients.indexOf(client)).endpoint("grpc", "10.0.0.1", 1))));
    }

    private ServiceInstance instance(String id) {
        return ServiceInstance.of(service, id).endpoint("grpc", "10.0.0.1", 8080);
    }

    private void assertNoChangeFor(Duration time) {
        await().during(time)
                .pollInterval(Duration.ofMillis(300))
                .failFast(() -> assertThat(changes()).isEmpty())
                .until(() -> changes().isEmpty());
    }

    private void awaitChanges(String... expected) {
        await().untilAsserted(() -> assertThat(changes()).containsExactly(expected));
    }

    /** The event log also has a change that a view would merge with the next one. */
    private List<String> changes() {
        return changes(EventQuery.all());
    }

    private List<String> changes(EventQuery query) {
        return observer.events()
                .list(query.service(service).types(EventType.INSTANCE_UPDATED, EventType.INSTANCE_EXPIRED))
                .map(event -> event.type()
                        + event.status().map(status -> " " + status).orElse(""))
                .toList();
    }

    private String metricsOfLeader() throws IOException {
        TlsFiles tls = cluster.tls().orElseThrow();
        return Child.of(
                        Programs.find("curl").toString(),
                        "--silent",
                        "--show-error",
                        "--cacert",
                        tls.authorities().toString(),
                        "--cert",
                        tls.certificate().orElseThrow().toString(),
                        "--key",
                        tls.key().orElseThrow().toString(),
                        "https://127.0.0.1:" + (cluster.awaitLeader().port() + Ports.HTTP_OFFSET) + "/metrics")
                .run()
                .text();
    }
}
