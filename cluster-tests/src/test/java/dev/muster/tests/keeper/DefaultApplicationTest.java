// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.KeyspaceSpec;
import dev.muster.support.FreePorts;
import dev.muster.support.Jvm;
import dev.muster.support.Postgres;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Spring Boot with PostgreSQL and {@code @MusterId}, behind Spring Cloud Gateway, under a keeper, while all nodes are
 * away. The programs get addresses, and no other option.
 */
@ClusterTest
@Tag("system")
@Tag("timed")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class DefaultApplicationTest {
    private static final Duration OUTAGE = Duration.ofMinutes(2);
    private static final Duration FAILS_WITHIN = Duration.ofMillis(100);
    private static final Path APPLICATIONS =
            Path.of("../integrations/tests").toAbsolutePath().normalize();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final KeptUnit tickets = new KeptUnit(host, "tickets");
    private final KeptUnit gateway = new KeptUnit(host, "gateway");
    private final int gatewayPort = FreePorts.next();
    private final URI count = URI.create("http://127.0.0.1:" + gatewayPort + "/count");
    private final URI insert = count.resolve("/insert");

    @Test
    void outageFailsOnlyTheInsertsOfAProcessThatHasStartedDuringIt(TestCluster cluster) throws Exception {
        try (Postgres database =
                new Postgres(Programs.find("postgres").toRealPath().getParent())) {
            database.sql("create table ticket (id bigint primary key)");
            cluster.client().keyspaces().create(KeyspaceSpec.of("ticket").rate(10_000));
            start(cluster, database);
            assertThat(cluster.client().lookup("tickets").instances()).hasSize(1);

            cluster.nodes().forEach(TestNode::kill);
            callsSucceedAfterAnIdleStart();
            restartedGatewayHasItsList();
            restartedApplicationFailsOnlyInserts();

            cluster.nodes().forEach(TestNode::start);
            cluster.awaitReady();
            await("inserts work again").until(() -> status(insert) == 200);
        }
    }

    private void callsSucceedAfterAnIdleStart() throws InterruptedException {
        try (Traffic reads = Traffic.to(count, 8);
                Traffic inserts = Traffic.to(insert, 2)) {
            await("the outage")
                    .atMost(OUTAGE.multipliedBy(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(() -> assertThat(inserts.failures()).isEmpty())
                    .until(() -> inserts.answered() >= 2 * OUTAGE.toSeconds());
            for (Traffic traffic : List.of(reads, inserts)) {
                traffic.finish();
                assertThat(traffic.failures()).isEmpty();
            }
        }
    }

    private void restartedGatewayHasItsList() throws IOException, InterruptedException {
        restart(gateway);

        assertThat(status(count)).isEqualTo(200);
        assertThat(status(insert)).isEqualTo(200);
    }

    private void restartedApplicationFailsOnlyInserts() throws IOException, InterruptedException {
        restart(tickets);
        // The first calls of each kind load their classes.
        assertThat(status(count)).isEqualTo(200);
        assertThat(status(insert)).isEqualTo(500);
        assertThat(status(insert)).isEqualTo(500);

        Duration slowest = Duration.ZERO;
        for (int i = 0; i < 20; i++) {
            long start = System.nanoTime();
            assertThat(status(insert)).isEqualTo(500);
            Duration time = Duration.ofNanos(System.nanoTime() - start);
            slowest = time.compareTo(slowest) > 0 ? time : slowest;
        }
        System.out.println("the slowest of 20 inserts failed after " + slowest.toMillis() + " ms");
        assertThat(slowest).isLessThan(FAILS_WITHIN);

        try (Traffic reads = Traffic.to(count, 8);
                Traffic inserts = Traffic.to(insert, 5)) {
            reads.awaitMore(120).finish();
            inserts.finish();
            assertThat(reads.failures()).isEmpty();
            assertThat(inserts.failures()).isNotEmpty().allMatch(failure -> failure.endsWith(" 500"));
        }
    }

    private void start(TestCluster cluster, Postgres database) throws IOException, InterruptedException {
        String endpoints = "--muster.endpoints=" + String.join(",", cluster.endpoints());
        host.manifest("tickets", """
                argv: [%s, '%s', '--spring.datasource.url=jdbc:%s', '--server.port=${port.http}']
                register: {service: tickets, endpoints: {http: {host: 127.0.0.1, port: auto}}}
                ready: {http: 'http://127.0.0.1:${port.http}/count', timeout: 5s}
                """.formatted(
                        java("spring-jpa/web", "tickets", "TicketsApplication"), endpoints, database.url()));
        host.manifest("gateway", """
                argv: [%s, '%s', --server.port=%3$d]
                register: {service: gateway, endpoints: {http: {host: 127.0.0.1, port: %3$d}}}
                ready: {tcp: '127.0.0.1:%3$d'}
                """.formatted(
                        java("spring-gateway", "gateway", "GatewayApplication"), endpoints, gatewayPort));
        host.keeper(cluster);
        tickets.awaitReady();
        gateway.awaitReady();
        await("the gateway finds the application").ignoreExceptions().until(() -> status(count) == 200);
    }

    /** The class path is in a file, because it is longer than an argument of a manifest may be. */
    private String java(String module, String name, String mainClass) throws IOException {
        Path target = APPLICATIONS.resolve(module).resolve("target");
        if (!Files.exists(target.resolve("run.classpath"))) {
            throw Programs.skipped("the application is not built; use the profile applications");
        }
        String jars = Files.readString(target.resolve("run.classpath")).strip();
        Path options = Files.writeString(
                host.folder().resolve(name + ".options"), "-cp \"" + target + "/classes:" + jars + "\"");
        return "%s, -Xmx256m, '-XX:TieredStopAtLevel=1', '@%s', dev.muster.%s.%s, --spring.application.name=%3$s"
                .formatted(Jvm.JAVA, options, name, mainClass);
    }

    private static void restart(KeptUnit unit) {
        long old = unit.pid();
        unit.command("restart");
        unit.awaitSuccessorOf(old);
    }

    private static int status(URI address) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(address).timeout(Duration.ofSeconds(5)).build();
        return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
}
