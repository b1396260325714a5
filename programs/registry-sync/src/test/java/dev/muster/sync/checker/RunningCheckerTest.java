// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import static dev.muster.sync.probe.ScriptedTarget.sends;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.ServicePatterns;
import dev.muster.server.testing.MusterTestServer;
import dev.muster.support.FreePorts;
import dev.muster.sync.probe.AllowList;
import dev.muster.sync.probe.ScriptedTarget;
import dev.muster.sync.probe.TargetCertificate;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checkers with a registry, and targets on loopback. */
final class RunningCheckerTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final MusterTestServer registry = closedLater(MusterTestServer.start());
    private final MusterClient client = closedLater(MusterClient.connect(registry.endpoint()));
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final ServiceView view = client.view("db");

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private void startChecker(String name, int port, List<X509Certificate> authorities) {
        CheckerOptions options = new CheckerOptions(
                name, "host", "default", ServicePatterns.ALL, AllowList.parse(List.of("127.0.0.1:" + port)));
        closedLater(RunningChecker.start(
                closedLater(MusterClient.connect(registry.endpoint())), options, authorities, log::add));
    }

    private void register(String id, String protocol, String host, int port, String check) {
        client.writeDirect(Change.register(ServiceInstance.of("db", id)
                .endpoint(new Endpoint("a", protocol, host, port))
                .status(InstanceStatus.STARTING)
                .metadata(Check.METADATA_KEY, check.replace('\'', '"'))));
    }

    private List<String> listed() {
        return view.snapshot().all().stream()
                .map(each -> each.id() + " " + each.status()
                        + CheckResult.in(each.metadata())
                                .map(result -> " " + result.problem())
                                .orElse(""))
                .toList();
    }

    private AutoCloseable startTarget(String protocol, int port, TargetCertificate certificate) throws IOException {
        if (!protocol.equals("grpc")) {
            return closedLater(new ScriptedTarget(
                    protocol.equals("https") ? certificate.newListener() : new ServerSocket(), port, sends(OK)));
        }
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        return this.<AutoCloseable>closedLater(() -> server.shutdownNow().awaitTermination());
    }

    @Tag("system")
    @Tag("timed")
    @ParameterizedTest
    @CsvSource({"tcp, tcp", "http, http", "http, https", "grpc, grpc"})
    void statusFollowsTheTargetInThePromisedTime(String kind, String protocol, @TempDir Path folder) throws Exception {
        TargetCertificate certificate = TargetCertificate.create(folder, "127.0.0.1");
        int port = FreePorts.next();
        AutoCloseable target = startTarget(protocol, port, certificate);
        register("one", protocol, "127.0.0.1", port, "{'" + kind + "':'a','every':'1s','timeout':'500ms','passes':1}");
        await().until(this::listed, List.of("one STARTING")::equals);
        startChecker("alpha", port, certificate.authorities());
        startChecker("beta", port, certificate.authorities());
        await().until(this::listed, List.of("one UP")::equals);

        target.close();
        await().atMost(Duration.ofMillis(500).multipliedBy(4).plusSeconds(1 + 3))
                .until(this::listed, List.of("one DOWN refused")::equals);
        assertThat(client.explain(LookupQuery.of("db")).toString())
                .containsPattern("refused, seen by (alpha and beta|beta and alpha)");

        var _ = startTarget(protocol, port, certificate);
        await().until(this::listed, List.of("one UP")::equals);
    }

    @Tag("system")
    @Test
    void logHasTheTextOfATlsErrorOnce(@TempDir Path folder) throws IOException {
        TargetCertificate certificate = TargetCertificate.create(folder, "db.test");
        ScriptedTarget target = closedLater(new ScriptedTarget(certificate.newListener(), 0, sends(OK)));
        register("named", "https", "127.0.0.1", target.port(), "{'http':'a','every':'1h','server-name':'db.test'}");
        register("wrong", "https", "127.0.0.1", target.port(), "{'http':'a','every':'1s','server-name':'web.test'}");

        startChecker("alpha", target.port(), certificate.authorities());

        await().until(this::listed, List.of("named UP", "wrong DOWN certificate")::equals);
        await().until(() -> target.accepted() > 4);
        assertThat(log)
                .filteredOn(line -> line.startsWith("a probe"))
                .singleElement()
                .asString()
                .startsWith("a probe of default/db/wrong has failed (certificate): the certificate is not for web.test")
                .contains("db.test");
    }

    @Tag("system")
    @Test
    void listenerOutsideTheRulesCountsNoConnection() throws IOException {
        ScriptedTarget outside = closedLater(ScriptedTarget.of(sends(OK)));
        ScriptedTarget inside = closedLater(ScriptedTarget.of(
                sends("HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:" + outside.port() + "/\r\n\r\n")));
        register("direct", "http", "127.0.0.1", outside.port(), "{'http':'a'}");
        register("mapped", "http", "::ffff:127.0.0.1", outside.port(), "{'http':'a'}");
        register("name", "http", "localhost", outside.port(), "{'http':'a'}");
        register("path", "http", "127.0.0.1", inside.port(), "{'http':'a','path':'/a\\r\\nb'}");
        register("redirect", "http", "localhost", inside.port(), "{'http':'a'}");

        startChecker("alpha", inside.port(), List.of());

        await().untilAsserted(() -> assertThat(listed())
                .containsExactly(
                        "direct STARTING not allowed",
                        "mapped STARTING not allowed",
                        "name STARTING not allowed",
                        "path STARTING invalid",
                        "redirect DOWN HTTP 302"));
        assertThat(outside.accepted()).isZero();
    }
}
