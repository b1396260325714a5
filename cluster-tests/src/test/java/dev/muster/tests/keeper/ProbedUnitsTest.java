// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.client.MaintenanceScope;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redirected and unanswered probes of units with and without a process. The test answers the probes itself. */
@ClusterTest(embedded = true, nodes = 1)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("system")
final class ProbedUnitsTest {
    private static final String PROCESS = "argv: [/bin/sleep, 1000]";
    private static final String HTTPS = "X-Forwarded-Proto: https";
    private static final int NO_ANSWER = 0;

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final String service = "probed-" + UUID.randomUUID();
    private HttpServer application;
    private volatile int status = 200;

    @BeforeEach
    void start() throws IOException {
        application = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        application.createContext("/", this::answer);
        application.start();
        host.manifest("proxy", """
                kind: technical
                argv: [/bin/sleep, 1000]
                check: [/bin/true]
                reload: [/bin/true]
                routes: {%s: {file: '%s/routes.conf'}}
                """.formatted(service, host.folder()));
    }

    @AfterEach
    void stop() {
        application.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {PROCESS, ""})
    void aRedirectIsAWarningUntilAHeaderEndsIt(String program, TestCluster cluster) {
        host.keeper(cluster);
        Apply.begin(host).succeeds();
        manifest(program, "");

        assertThat(warningsOfApply()).contains("app: the probe ready passes only by a redirect (HTTP 301");
        assertThat(ps()).contains("HTTP 301").doesNotContainPattern("\"note\":\"[^\"]*redirect");

        manifest(program, HTTPS);
        assertThat(warningsOfApply()).isEqualTo("[]");
        assertThat(ps()).doesNotContain("HTTP 301");
    }

    @ParameterizedTest
    @ValueSource(strings = {PROCESS, ""})
    void aBusyUnitStaysInTheRouteAlsoWithTheNextKeeperUntilItFails(String program, TestCluster cluster) {
        startBusy(program, cluster).kill();
        host.keeper(cluster);
        eventually("the next keeper runs", () -> ps().contains("unready"));
        staysRouted();

        status = 503;
        eventually("the route is empty", () -> !isRouted());
    }

    @Test
    void maintenanceRemovesABusyUnit(TestCluster cluster) {
        var _ = startBusy(PROCESS, cluster);

        cluster.client().maintenance().start(MaintenanceScope.service("default", service), "test");
        eventually("the route is empty", () -> !isRouted());
    }

    private Child startBusy(String program, TestCluster cluster) {
        manifest(program, HTTPS);
        Child keeper = host.keeper(cluster);
        eventually("the route has the unit", this::isRouted);
        status = NO_ANSWER;
        eventually(
                "it is down", () -> cluster.client().lookup(service).instances().isEmpty());
        staysRouted();
        return keeper;
    }

    private void staysRouted() {
        await("the route keeps the unit")
                .failFast(() -> !isRouted())
                .during(Duration.ofSeconds(3))
                .atMost(Duration.ofSeconds(15))
                .until(this::isRouted);
    }

    private boolean isRouted() throws IOException {
        return Files.readString(host.folder().resolve("routes.conf")).contains(":1001");
    }

    private String ps() {
        return Apply.send(host, Map.of("do", "ps")).toString();
    }

    private String warningsOfApply() {
        Apply apply = Apply.begin(host);
        apply.succeeds();
        return await().until(
                        () -> Apply.send(host, Map.of("do", "progress", "rollout", apply.id())),
                        progress -> !progress.get("probing").getAsBoolean())
                .get("warnings")
                .toString();
    }

    private void manifest(String program, String headers) {
        host.manifest(
                "app", """
                %s
                register: {service: %s, endpoints: {http: {host: 127.0.0.1, port: 1001}}}
                ready: {http: 'http://127.0.0.1:%d/', headers: {%s}}
                drain: 100ms
                """.formatted(program, service, application.getAddress().getPort(), headers));
    }

    private void answer(HttpExchange call) throws IOException {
        int code = call.getRequestHeaders().containsKey("X-Forwarded-Proto") ? status : 301;
        if (code != NO_ANSWER) {
            call.sendResponseHeaders(code, -1);
            call.close();
        }
    }

    private static void eventually(String what, Callable<Boolean> condition) {
        await(what).atMost(Duration.ofSeconds(60)).ignoreExceptions().until(condition);
    }
}
