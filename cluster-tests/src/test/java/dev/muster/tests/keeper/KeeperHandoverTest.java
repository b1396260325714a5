// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.AccessAdmin;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.upgrade.EarlierRelease;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code hosts.sh setup} replaces a keeper with the shared certificate by one with its own, in a cluster of the previous release. */
@Tag("system")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class KeeperHandoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration LEASE = Duration.ofSeconds(10);
    private static final LookupQuery KEEPERS = LookupQuery.of("keeper").namespace("muster");

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private Release earlier;
    private TestCluster cluster;
    private MusterClient client;
    private Path tls;
    private int commands;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        earlier = EarlierRelease.previous();
        cluster = TestCluster.named("handover")
                .release(earlier)
                .tls(true)
                .setting("expiry.budget-percent=100")
                .start();
        client = cluster.client();
        tls = cluster.tls().orElseThrow().authorities().getParent();
        new TlsFolder(tls)
                .add(List.of(Subject.client("keeper"), Subject.client("keeper.a")), Instant.now(), Duration.ofDays(9));
        client.access().setPrincipal("operator", List.of("operator"));
        client.access().addCertificate("operator", "operator");
        client.access().setPrincipal(AccessAdmin.ANONYMOUS, List.of());
        assertThat(asOperator("admit", "keeper=keeper", "keeper.a=keeper")).isEmpty();
        host.manifest("kept", """
                argv: [/bin/sleep, 1000]
                register: {service: kept, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
                """);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void unitStaysListedWhileASlowKeeperWithAnotherPrincipalStarts() throws IOException {
        install("keeper");
        Child former = keeper(earlier, LEASE);
        await().atMost(TIMEOUT).until(() -> host.unitState("kept").contains("@"));
        ServiceInstance listed = client.lookup("kept").instances().get(0);
        assertThat(asOperator("retire-keeper")).contains("stays valid", "the keeper of host alpha");

        Child hold = cluster.closedWithCluster(tour(host.folder().resolve("installed"), "hold", "--host=alpha"));
        hold.awaitOutput("holding", TIMEOUT);
        install("keeper.a");
        former.stop();
        Instant stopped = Instant.now();
        assertListedUntil(stopped.plus(LEASE.dividedBy(2)));
        // The command has to connect to a new leader, after it could have read the new files.
        TestNode leader = cluster.awaitLeader();
        leader.stop();
        leader.start();
        leader.awaitReady();
        client.cluster().transferLeadership(leader.name());
        assertListedUntil(Instant.now().plus(LEASE).plusSeconds(2));
        assertThat(hold.isAlive()).as(hold.output()).isTrue();

        keeper(Release.current(), LEASE);
        hold.awaitSuccess();
        ServiceInstance adopted = client.lookup("kept").instances().get(0);
        assertThat(adopted.listing().incarnation()).isEqualTo(listed.listing().incarnation());
        assertThat(adopted.listing().lease())
                .isNotEqualTo(listed.listing().lease())
                .isEqualTo(client.lookup(KEEPERS).instances().get(0).listing().lease());
        assertThat(asOperator("retire-keeper")).contains("is revoked, and principal keeper is deleted");
        assertThat(events(EventQuery.all().namespace("default").service("kept")))
                .filteredOn(event -> event.type() != EventType.CLIENT)
                .extracting(RegistryEvent::type)
                .containsExactly(EventType.INSTANCE_REGISTERED, EventType.INSTANCE_UPDATED);
        assertThat(events(EventQuery.all().types(EventType.KEEPER_LOST, EventType.KEEPER_BACK)))
                .isEmpty();

        ProcessHandle.of(host.pid("kept")).orElseThrow().destroyForcibly();
        await("the incident is uploaded")
                .atMost(TIMEOUT)
                .until(() -> events(EventQuery.all().types(EventType.CLIENT)).stream()
                        .anyMatch(event -> event.actor().startsWith("keeper.a@")));
    }

    @Test
    void onlyALostKeeperWithTheSharedCertificateKeepsItValid() throws IOException {
        install("keeper");
        loseKeeper();
        assertThat(asOperator("retire-keeper")).contains("stays valid", "the lost keeper of host alpha");

        install("keeper.a");
        loseKeeper();
        assertThat(asOperator("retire-keeper")).contains("is revoked");
    }

    private void loseKeeper() {
        Child keeper = keeper(Release.current(), Duration.ofSeconds(2));
        await().atMost(TIMEOUT).until(() -> !client.lookup(KEEPERS).instances().isEmpty());
        keeper.kill();
        await().atMost(TIMEOUT).until(() -> client.lookup(KEEPERS).instances().isEmpty());
    }

    private void assertListedUntil(Instant end) {
        await().atMost(TIMEOUT).until(() -> {
            assertThat(client.lookup("kept").instances()).hasSize(1);
            return Instant.now().isAfter(end);
        });
    }

    private List<RegistryEvent> events(EventQuery query) {
        return client.events().list(query).toList();
    }

    private void install(String certificate) throws IOException {
        for (String ending : List.of(".pem", "-key.pem")) {
            Files.copy(
                    tls.resolve(certificate + ending),
                    host.folder().resolve("installed" + ending),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private Child keeper(Release release, Duration lease) {
        List<String> flags = identity(host.folder().resolve("installed"));
        flags.addAll(List.of("--host=alpha", "--lease=" + lease.toSeconds() + "s"));
        return host.keeper(release, cluster, flags.toArray(String[]::new));
    }

    private String asOperator(String... words) {
        Child command = tour(tls.resolve("operator"), words);
        command.awaitSuccess();
        return command.output();
    }

    private Child tour(Path certificate, String... words) {
        List<String> arguments = new ArrayList<>(List.of("tour"));
        arguments.addAll(List.of(words));
        arguments.addAll(identity(certificate));
        arguments.add("--endpoints=" + String.join(",", cluster.endpoints()));
        return Release.startCurrent(host.folder(), "tour-" + commands++, "dev.muster.cli.Main", arguments);
    }

    private List<String> identity(Path name) {
        return new ArrayList<>(
                List.of("--cacert=" + tls.resolve("ca.pem"), "--cert=" + name + ".pem", "--key=" + name + "-key.pem"));
    }
}
