// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.languages;

import static dev.muster.tests.languages.Drivers.LANGUAGES;
import static dev.muster.tests.languages.Drivers.OVER_HTTP;
import static dev.muster.tests.languages.JavaDriver.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Drives the clients for Java, Python and Node.js side by side through each fault. One of their endpoints is always dead. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
@Tag("timed")
final class ScenariosTest {
    private static final String ALL = "java,nodejs,python";
    private static final long MAX_AGE_MILLIS = 5_000;

    /** Longer than the leases and locks of the clients. */
    private static final Duration LONG_FAULT = Duration.ofSeconds(12);

    /** Of the service and the keyspace, and the beginning of the names of locks. */
    private String name;

    private TestCluster cluster;
    private MusterClient operator;

    @BeforeEach
    void prepare(TestCluster started, TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName().toLowerCase(Locale.ROOT);
        cluster = started;
        operator = cluster.client();
        operator.keyspaces().create(KeyspaceSpec.of(name));
    }

    /** Each fault visits all nodes, so that it hits the leader and the node of each client. */
    @Test
    @ClusterTest(badNetwork = true)
    @Timeout(300)
    @Tag("nightly")
    void oneNodeThatIsSilentCutOffOrKilledCostsNoLeaseAndNoLock() {
        Drivers clients = startRegistered(Map.of());
        lock(clients, 10);
        List<ServiceInstance> registered = operator.lookup(name).instances();
        Map<String, Long> oldest = new TreeMap<>();

        for (TestNode node : cluster.nodes()) {
            node.pause();
            during(
                    LONG_FAULT,
                    () -> clients.numbers("age").forEach((language, age) -> oldest.merge(language, age, Math::max)));
            expectService(clients, node);
            cluster.heal();
        }
        System.out.println("oldest views beside a silent node, in ms: " + oldest);
        for (TestNode node : cluster.nodes()) {
            cluster.network().isolate(node);
            during(LONG_FAULT, () -> clients.expect("held", "true"));
            expectService(clients, node);
            cluster.heal();
        }
        TestNode leader = cluster.awaitLeader();
        leader.kill();
        during(LONG_FAULT, () -> clients.expect("held", "true"));
        expectService(clients, leader);

        assertThat(operator.lookup(name).instances())
                .as("with the same leases and revisions")
                .isEqualTo(registered);
        assertThat(oldest.values()).as("%s", oldest).allMatch(age -> age <= MAX_AGE_MILLIS);
    }

    @Test
    @ClusterTest(embedded = true)
    @Tag("nightly")
    void allNodesAreDownForAMinute() {
        Drivers clients = startRegistered(Map.of());
        lock(clients, 10);

        cluster.nodes().forEach(TestNode::kill);
        clients.expect("lookup " + name, "UNAVAILABLE");
        clients.expect("number " + name, "UNAVAILABLE");
        during(Duration.ofSeconds(42), () -> clients.expect("list", ALL));

        assertThat(clients.numbers("age").values()).allMatch(age -> age > 60_000);
        clients.expect("held", "false");
        clients.only(OVER_HTTP).expect("state", "REGISTERING");
        cluster.heal();
        expectLiveViews(clients, operator);
        clients.eventually("state", "REGISTERED");
        clients.expect("held", "false");
    }

    @Test
    @Tag("nightly")
    void clientsFollowARestoreAndNeverReturnToTheReplacedCluster() {
        Path withoutInstances = cluster.backUp("empty.backup");
        TestCluster restored = cluster.closedWithCluster(TestCluster.named("restored-languages")
                .nodes(1)
                .embedded(true)
                .restoredFrom(withoutInstances)
                .start());
        restored.node(1).stop();
        Drivers clients = startRegistered(Map.of(
                "MUSTER_ENDPOINTS",
                        cluster.node(1).endpoint() + "," + restored.node(1).endpoint(),
                "MUSTER_HTTP_ENDPOINTS", Drivers.httpEndpoints(cluster) + "," + Drivers.httpEndpoints(restored)));
        Map<String, Long> before = lock(clients, 10);

        cluster.node(1).kill();
        restored.heal();
        expectLiveViews(clients, restored.client());
        clients.eventually("losses", "1");
        lock(clients, 10).forEach((language, token) -> assertThat(token).isGreaterThan(before.get(language)));

        restored.node(1).kill();
        cluster.heal();
        operator.writeDirect(Change.register(instance(name, "outdated")));
        clients.expect("lookup " + name, "UNAVAILABLE|WRONG_CLUSTER");
        clients.expect("list", ALL);
    }

    /** The leases of the backup can still be renewed, but their numbers prove nothing in the new epoch. */
    @Test
    @ClusterTest(embedded = true)
    @Tag("nightly")
    void instancesOfARestoredBackupGetNewLeases() {
        Drivers clients = startRegistered(Map.of());
        List<Long> before = leases(operator);
        Path backup = cluster.backUp("full.backup");

        cluster.destroy();
        cluster.restore(backup);

        MusterClient successor = cluster.client();
        await().untilAsserted(() -> assertThat(leases(successor)).hasSize(3).doesNotContainAnyElementsOf(before));
        clients.eventually("state", "REGISTERED");
        expectLiveViews(clients, successor);
    }

    @Test
    void removedInstanceReturnsAndReplacedOneIsFenced() {
        Drivers clients = startRegistered(Map.of());

        LANGUAGES.forEach(id -> operator.writeDirect(Change.deregister(InstanceKey.of(name, id))));
        clients.eventually("lookup " + name, ALL);

        LANGUAGES.forEach(id -> operator.register(instance(name, id).version("newer")));
        clients.eventually("state", "FENCED");
        clients.execute("drain");
        assertThat(operator.lookup(name).instances())
                .extracting(ServiceInstance::version)
                .containsExactly("newer", "newer", "newer");
    }

    @Test
    void instanceDrainsBeforeItLeaves() {
        Drivers clients = startRegistered(Map.of());
        Set<String> drained = ConcurrentHashMap.newKeySet();
        ServiceView view = operator.view(name);
        view.onChange(list -> list.all().stream()
                .filter(each -> each.status() == InstanceStatus.DRAINING)
                .forEach(each -> drained.add(each.id())));
        assertThat(view.instances()).hasSize(3);

        clients.execute("drain");

        assertThat(operator.lookup(name).known()).isFalse();
        await().until(() -> drained.containsAll(LANGUAGES));
        clients.expect("state", "CLOSED");
        clients.eventually("list", "");
    }

    @Test
    void pausedHolderKnowsAtOnceThatItsLockIsLost() {
        Drivers clients = startRegistered(Map.of());
        Map<String, Long> tokens = lock(clients, 3);

        clients.signal("STOP");
        tokens.forEach(
                (language, token) -> assertThat(takeLockOf(language).token()).isGreaterThan(token));
        clients.send("held");
        clients.signal("CONT");

        clients.expectAnswers("held", "false");
        clients.eventually("losses", "1");
        clients.execute("release");
        clients.expect("lock " + name + "-@ 3 3", "CONFLICT");
    }

    @Test
    void holderThatReachesNoNodeIsToldBeforeAnotherGetsItsLock() {
        TcpProxy grpc =
                cluster.closedWithCluster(TcpProxy.create(cluster.node(1).port()));
        TcpProxy http = cluster.closedWithCluster(TcpProxy.create(Drivers.httpPort(cluster.node(1))));
        Drivers clients =
                startRegistered(Map.of("MUSTER_ENDPOINTS", grpc.endpoint(), "MUSTER_HTTP_ENDPOINTS", http.endpoint()));
        lock(clients, 5);

        grpc.drop(TcpProxy.Direction.REQUESTS);
        http.drop(TcpProxy.Direction.REQUESTS);

        for (String language : LANGUAGES) {
            takeLockOf(language).close();
            clients.only(List.of(language)).expect("losses", "1");
        }
        clients.expect("held", "false");
    }

    @Test
    void revokedLockIsFreeWhenItsHolderHasReleasedIt() {
        Drivers clients = startRegistered(Map.of());
        lock(clients, 3_600);

        LANGUAGES.forEach(language -> operator.lockAdmin().revoke(name + "-" + language, false));

        clients.eventually("losses", "1");
        during(
                Duration.ofSeconds(4),
                () -> assertThat(operator.lockAdmin().list())
                        .filteredOn(lock -> lock.name().startsWith(name))
                        .hasSize(3));
        clients.execute("release");
        lock(clients, 10);
    }

    @Test
    @ClusterTest(embedded = true, nodes = 1, tls = ClusterTest.Tls.REQUIRED)
    void expiredTokenIsReportedAndItsFileIsReadAgain() throws IOException {
        operator.access().setPrincipal("orders", List.of("operator"));
        Path file = Files.writeString(
                Files.createTempFile(cluster.folder(), "token", ""), token("short", Duration.ofSeconds(20)));
        Map<String, String> variables = tlsVariables(cluster.tls().orElseThrow().authorities());
        variables.put("MUSTER_TOKEN_FILE", file.toString());
        Drivers clients = startRegistered(variables);

        clients.eventually("problem", "UNAUTHENTICATED");
        clients.expect("state", "REGISTERING");
        await().until(() -> operator.lookup(name).instances().size() < 3);
        Files.writeString(file, token("next", Duration.ofHours(1)));
        clients.eventually("state", "REGISTERED");
        expectLiveViews(clients, operator);
    }

    @Test
    @ClusterTest(embedded = true, nodes = 1, tls = ClusterTest.Tls.REQUIRED)
    @Tag("nightly")
    void unknownAuthorityIsRefusedUntilItsFileHasChanged() throws IOException {
        TlsFiles tls = cluster.tls().orElseThrow();
        Path certificate = tls.certificate().orElseThrow();
        Path trusted = Files.copy(certificate, cluster.folder().resolve("trusted.pem"));
        Drivers clients = Drivers.start(cluster, LANGUAGES, tlsVariables(trusted));
        clients.expect("number " + name, "UNAVAILABLE");

        Files.write(trusted, Files.readAllBytes(tls.authorities()));

        clients.eventually("number " + name, "\\d+");
    }

    /** The Java client checks its files once a minute. The others need a new connection when a lookup meets a renewal. */
    @Test
    @ClusterTest(embedded = true, nodes = 1, tls = ClusterTest.Tls.REQUIRED)
    void certificateThatTheNodeRefusesCostsNoCallAndNoLock(@TempDir Path folder) throws IOException {
        TlsFolder unknown = new TlsFolder(folder.resolve("unknown"));
        unknown.create(List.of(Subject.client("operator")), Instant.now(), Duration.ofDays(1));
        TlsFiles trusted = cluster.tls().orElseThrow();
        Path own = writeIdentity(folder.resolve("own.pem"), trusted);
        Map<String, String> variables = tlsVariables(trusted.authorities());
        variables.putAll(Map.of("MUSTER_CERT", own.toString(), "MUSTER_KEY", own.toString()));
        Drivers clients = Drivers.start(cluster, LANGUAGES, variables);
        lock(clients, 5);

        writeIdentity(own, unknown.filesOf("operator"));

        during(Duration.ofSeconds(70), Duration.ofMillis(10), () -> clients.expect("lookup " + name, ""));
        clients.expect("held", "true");
    }

    @Test
    @ClusterTest(embedded = true, nodes = 1, settings = "limit.requests=10")
    @Tag("nightly")
    void rateLimitOnlySlowsCallsDown() {
        Drivers clients = startRegistered(Map.of());
        List<Long> numbers = new ArrayList<>();

        for (int i = 0; i < 20; i++) {
            numbers.addAll(clients.numbers("number " + name).values());
            clients.expect("lookup " + name, ALL);
        }

        assertThat(numbers).hasSize(60).doesNotHaveDuplicates();
    }

    @Test
    void forgottenKeyIsReplacedUnlessAnAttemptMayHaveBeenExecuted() throws IOException {
        FaultyGateway gateway = cluster.closedWithCluster(new FaultyGateway(cluster.node(1)));
        Drivers clients = Drivers.start(cluster, OVER_HTTP, Map.of("MUSTER_HTTP_ENDPOINTS", gateway.url()));
        OVER_HTTP.forEach(language -> operator.keyspaces().create(KeyspaceSpec.of(language)));
        long first = Collections.max(clients.numbers("number @").values());
        gateway.refuseAutomaticKeysFrom(1);
        clients.expect("number @", String.valueOf(first + 1));

        gateway.refuseAutomaticKeysFrom(2);
        gateway.answer(attempt -> attempt == 1 ? 504 : 0);
        clients.expect("number @", "UNKNOWN_OUTCOME");

        gateway.answer(attempt -> 0);
        clients.expect("number @", String.valueOf(first + 3));
    }

    /** The client for Java does not use HTTP. */
    @Test
    void errorsOfAProxyRepeatNoWriteAndHideNoOutcome() throws IOException {
        FaultyGateway gateway = cluster.closedWithCluster(new FaultyGateway(cluster.node(1)));
        Drivers clients = Drivers.start(cluster, OVER_HTTP, Map.of("MUSTER_HTTP_ENDPOINTS", gateway.url()));
        OVER_HTTP.forEach(language -> operator.keyspaces().create(KeyspaceSpec.of(language)));
        long first = Collections.max(clients.numbers("number @").values());

        gateway.answer(attempt -> Map.of(1, 502, 2, 504).getOrDefault(attempt, 0));
        clients.expect("number @", String.valueOf(first + 1));
        clients.execute("register " + name + " @");
        lock(clients, 3_600);

        gateway.answer(attempt -> 429);
        clients.expect("number @", "LIMIT");
        assertThat(gateway.mostAttempts()).as("with pauses of 2 s").isLessThan(10);

        gateway.answer(attempt -> attempt == 1 ? 504 : 429);
        clients.expect("number @", "UNKNOWN_OUTCOME");

        gateway.answer(attempt -> 0);
        clients.expect("number @", String.valueOf(first + 3));
        clients.eventually("lookup " + name, "nodejs,python");
        clients.expect("held", "true");
    }

    private Drivers startRegistered(Map<String, String> variables) {
        Drivers clients = Drivers.start(cluster, LANGUAGES, variables);
        clients.execute("view " + name);
        clients.execute("register " + name + " @");
        clients.eventually("list", ALL);
        return clients;
    }

    /** Each client acquires a lock of its own. Returns the tokens. */
    private Map<String, Long> lock(Drivers clients, int ttlSeconds) {
        return clients.numbers("lock " + name + "-@ " + ttlSeconds + " 40");
    }

    private List<Long> leases(MusterClient client) {
        return client.lookup(name).instances().stream()
                .map(each -> each.listing().lease())
                .toList();
    }

    private MusterLock takeLockOf(String language) {
        return operator.lock(name + "-" + language, Duration.ofMinutes(1));
    }

    private Map<String, String> tlsVariables(Path authorities) {
        TlsFiles own = cluster.tls().orElseThrow();
        return new HashMap<>(Map.of(
                "MUSTER_CACERT", authorities.toString(),
                "MUSTER_CERT", own.certificate().orElseThrow().toString(),
                "MUSTER_KEY", own.key().orElseThrow().toString()));
    }

    /** Writes the certificate and its key to one file. */
    private static Path writeIdentity(Path file, TlsFiles from) throws IOException {
        return Files.writeString(
                file,
                Files.readString(from.certificate().orElseThrow())
                        + Files.readString(from.key().orElseThrow()));
    }

    private String token(String id, Duration validity) {
        return operator.access()
                        .createToken("orders", id, Optional.of(Instant.now().plus(validity))) + "\n";
    }

    private void expectService(Drivers clients, TestNode faulty) {
        expectLiveViews(clients, cluster.clientOf(cluster.awaitLeader(node -> node != faulty)));
        clients.expect("lookup " + name, ALL);
        assertThat(clients.numbers("number " + name).values()).doesNotHaveDuplicates();
        clients.expect("state", "REGISTERED");
        clients.expect("held", "true");
    }

    private void expectLiveViews(Drivers clients, MusterClient writer) {
        Registration added = writer.register(instance(name, "added"));
        clients.eventually("list", "added," + ALL);
        added.status(InstanceStatus.DOWN);
        clients.eventually("list", ALL);
        added.close();
    }

    /** Repeats a check, which has to pass each time. */
    private static void during(Duration time, Runnable check) {
        during(time, Duration.ofMillis(100), check);
    }

    private static void during(Duration time, Duration pause, Runnable check) {
        long start = System.nanoTime();
        await().atMost(time.plusMinutes(1)).pollInterval(pause).until(() -> {
            check.run();
            return System.nanoTime() - start >= time.toNanos();
        });
    }
}
