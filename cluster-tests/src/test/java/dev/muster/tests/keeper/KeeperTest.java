// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.Main;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A keeper process, and the registrations and events of its units. */
@ClusterTest(embedded = true, nodes = 1)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class KeeperTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern START_NUMBER = Pattern.compile(" kept\\.([0-9]+) ");

    /** A service for each test, because the tests share a cluster. */
    private final String service = "kept-" + UUID.randomUUID();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @BeforeEach
    void manifest() {
        host.manifest("kept", """
                argv: [/bin/sleep, 1000]
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
                restart: {budget: 100}
                """.formatted(service));
    }

    @Test
    void killedServiceIsDeregisteredAndReturnsAsANewIncarnation(TestCluster cluster) {
        keeper(cluster);
        MusterClient client = cluster.client();
        ServiceInstance before = awaitListed(client);
        ServiceView view = client.view(service);
        kill(pid());

        await().atMost(TIMEOUT).until(() -> isNewer(view.instances(), before));
        // A view may combine successive changes. The event log contains each of them.
        assertThat(client.events()
                        .list(EventQuery.all()
                                .types(EventType.INSTANCE_REGISTERED, EventType.INSTANCE_DEREGISTERED)
                                .service(service))
                        .map(RegistryEvent::type))
                .as("the instance was deregistered while the process was down")
                .containsExactly(
                        EventType.INSTANCE_REGISTERED, EventType.INSTANCE_DEREGISTERED, EventType.INSTANCE_REGISTERED);
        List<RegistryEvent> incidents = awaitIncidents(client, 2);
        assertThat(incidents)
                .extracting(RegistryEvent::kind)
                .containsExactly(
                        "start_microservices_stopped_outside_muster_before",
                        "start_microservices_stopped_outside_muster_after");
        assertThat(incidents.get(0).key().orElseThrow().service()).isEqualTo(service);
        assertThat(incidents.get(0).cause()).contains("SIGKILL", "kept.2");
    }

    @Test
    @Tag("system")
    void nextKeeperAdoptsTheUnitOfAKilledKeeperWithoutAGap(TestCluster cluster) {
        Child keeper = keeper(cluster);
        MusterClient client = cluster.client();
        ServiceInstance before = awaitListed(client);
        long pid = pid();
        Queue<Integer> sizes = new ConcurrentLinkedQueue<>();
        client.view(service).onChange(snapshot -> sizes.add(snapshot.serving().size()));
        await().atMost(TIMEOUT).until(() -> !sizes.isEmpty());
        awaitClaimed();
        keeper.kill();
        keeper(cluster);

        await("the session of the killed keeper has expired")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> client.events()
                        .list(EventQuery.all().types(EventType.SESSION_EXPIRED))
                        .anyMatch(event -> event.lease() == before.listing().lease()
                                || event.session() == before.listing().lease()));
        ServiceInstance after = awaitListed(client);
        assertThat(after.listing().incarnation()).isEqualTo(before.listing().incarnation());
        assertThat(after.listing().lease()).isNotEqualTo(before.listing().lease());
        assertThat(client.events().list(EventQuery.all().service(service)).map(RegistryEvent::type))
                .as("the next keeper adopts the instance before it expires")
                .doesNotContain(EventType.INSTANCE_EXPIRED, EventType.INSTANCE_DEREGISTERED);
        assertThat(sizes).as("number of listed instances after each change").containsOnly(1);
        assertThat(pid()).isEqualTo(pid);
    }

    @Test
    @Tag("system")
    void serviceKilledDuringAnOutageIsRestartedAndReportedOnce(TestCluster cluster) throws IOException {
        Child keeper = keeper(cluster);
        awaitListed(cluster.client());
        cluster.nodes().forEach(TestNode::kill);
        long first = pid();
        kill(first);
        long second = awaitPidOtherThan(first);
        // The keeper saves the state of the unit first. If it is killed in between, the incident ends as interrupted.
        await("the journal has the outcome")
                .atMost(TIMEOUT)
                .until(() ->
                        Files.readString(host.data().resolve("incidents.log")).contains("_AFTER"));
        keeper.kill();
        keeper = keeper(cluster);
        kill(second);
        awaitPidOtherThan(second);
        cluster.nodes().forEach(TestNode::restart);

        MusterClient client = cluster.client();
        awaitIncidents(client, 4);
        keeper.kill();
        // Simulates a power loss before the file was durable. The keeper has to search the event log for each incident.
        Files.deleteIfExists(host.data().resolve("incidents.sent"));
        keeper(cluster);
        awaitListed(client);
        kill(pid());
        List<RegistryEvent> incidents = awaitIncidents(client, 6);
        assertThat(incidents).extracting(RegistryEvent::cause).doesNotHaveDuplicates();
        assertThat(incidents.stream().map(KeeperTest::startNumber)).containsExactly(2L, 2L, 3L, 3L, 4L, 4L);
        awaitListed(client);
    }

    @Test
    @Tag("system")
    void serviceWithoutMemoryIsReplacedWithMoreMemoryWithoutAGap(TestCluster cluster) throws Exception {
        host.manifest("kept", """
                argv: [%s, '${port.http}']
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                ready: {tcp: '127.0.0.1:${port.http}', every: 100ms}
                drain: 1s
                """.formatted(
                MemoryErrorService.argv(Path.of(System.getProperty("java.home"), "bin", "java"), "-Xmx32m"), service));
        keeper(cluster);
        MusterClient client = cluster.client();
        ServiceInstance before = awaitListed(client);
        long pid = pid();
        Queue<Integer> sizes = new ConcurrentLinkedQueue<>();
        ServiceView view = client.view(service);
        view.onChange(snapshot -> sizes.add(snapshot.serving().size()));
        await().atMost(TIMEOUT).until(() -> sizes.contains(1));
        sizes.clear();
        var _ = HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
                                        + before.endpoints().get(0).port() + "/oom?caught=true"))
                                .build(),
                        HttpResponse.BodyHandlers.discarding());

        await("both events are in the log")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> memoryErrors(client).size() == 2);
        assertThat(memoryErrors(client))
                .extracting(RegistryEvent::kind)
                .containsExactly("memory_error_with_restart_before", "memory_error_with_restart_after");
        assertThat(memoryErrors(client).get(0).cause()).contains("HEAP", "-Xmx37m instead of -Xmx32m", "pid " + pid);

        assertThat(view.instances().get(0).key().id()).isEqualTo(before.key().id());
        assertThat(view.instances().get(0).endpoints()).isNotEqualTo(before.endpoints());
        assertThat(sizes)
                .as("number of serving instances after each change")
                .isNotEmpty()
                .containsOnly(1);
        assertThat(pid()).isNotEqualTo(pid);
    }

    @Test
    @Tag("system")
    void explainReportsAnExhaustedRestartBudget(TestCluster cluster) {
        host.manifest("kept", """
                argv: [/bin/false]
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
                restart: {backoff: 100ms, most: 100ms, budget: 2}
                """.formatted(service));
        keeper(cluster);
        await("the keeper reports it")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> cluster.client()
                        .events()
                        .list(EventQuery.all().types(EventType.CLIENT).service(service))
                        .anyMatch(event -> event.kind().equals("gave_up")));
        Child explain = Release.startCurrent(
                cluster.folder(),
                "explain",
                Main.class.getName(),
                List.of("explain", service, "-w", "simple", "--endpoints", String.join(",", cluster.endpoints())));
        explain.awaitExit(TIMEOUT);

        assertThat(explain.output()).contains("kept\tno\tgave-up\t", "started again 2 times in 60 s");
    }

    @Test
    @Tag("system")
    void explanationNamesTheProbeThatFails(TestCluster cluster, @TempDir Path folder) throws IOException {
        Path door = Files.createFile(folder.resolve("door"));
        host.manifest("kept", """
                argv: [/bin/sleep, 1000]
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
                ready: {exec: [/usr/bin/test, -e, '%s']}
                """.formatted(service, door));
        keeper(cluster);
        MusterClient client = cluster.client();
        awaitListed(client);

        Files.delete(door);

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(client.explain(LookupQuery.of(service))
                                .instances()
                                .get(0)
                                .text())
                        .contains("its status is down")
                        .endsWith("process " + pid() + " is not ready; the probe ready fails: exit 1"));
    }

    private List<RegistryEvent> memoryErrors(MusterClient client) {
        return client.events()
                .list(EventQuery.all().types(EventType.CLIENT).service(service))
                .filter(event -> event.kind().startsWith("memory_error"))
                .toList();
    }

    private Child keeper(TestCluster cluster) {
        return host.keeper(cluster, "--lease=20s");
    }

    private ServiceInstance awaitListed(MusterClient client) {
        await("kept is listed")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> client.lookup(service).instances().size() == 1);
        return client.lookup(service).instances().get(0);
    }

    private static boolean isNewer(List<ServiceInstance> now, ServiceInstance before) {
        return now.size() == 1
                && now.get(0).listing().incarnation() > before.listing().incarnation();
    }

    private List<RegistryEvent> awaitIncidents(MusterClient client, int count) {
        await(count + " events are in the log")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> incidents(client).size() >= count);
        return incidents(client);
    }

    private List<RegistryEvent> incidents(MusterClient client) {
        return client.events()
                .list(EventQuery.all().types(EventType.CLIENT).service(service))
                .filter(event -> event.kind().startsWith("start_"))
                .toList();
    }

    private static long startNumber(RegistryEvent event) {
        Matcher matcher = START_NUMBER.matcher(event.cause());
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    private void awaitClaimed() {
        await().atMost(TIMEOUT).until(() -> host.unitState("kept").contains("@"));
    }

    private long awaitPidOtherThan(long before) {
        await("the unit runs again")
                .atMost(TIMEOUT)
                .until(() ->
                        pid() != before && pid() != 0 && host.unitState("kept").contains("READY"));
        return pid();
    }

    private long pid() {
        return host.pid("kept");
    }

    private static void kill(long pid) {
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    }
}
