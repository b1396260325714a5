// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import static dev.muster.sync.probe.ScriptedTarget.sends;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Endpoint;
import dev.muster.config.check.Check;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.support.FreePorts;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Probes of listeners on loopback. */
@Timeout(60)
final class SocketTransportTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

    private SocketTransport transport = new SocketTransport(List.of());
    private Runnable expiry;

    @AfterEach
    void closeTransport() {
        transport.close();
    }

    private void trust(TargetCertificate certificate) throws IOException {
        transport.close();
        transport = new SocketTransport(certificate.authorities());
    }

    /** The name is never resolved. */
    private CompletableFuture<String> start(String protocol, String host, int port, Map<String, String> check)
            throws Exception {
        CompletableFuture<ProbeOutcome> outcome = new CompletableFuture<>();
        ProbeTarget target = new ProbeTarget(Check.of(check), new Endpoint("a", protocol, host, port));
        expiry = transport
                .thread()
                .submit(() -> transport.start(
                        target, new InetSocketAddress(InetAddress.getLoopbackAddress(), port), outcome::complete))
                .get();
        return outcome.thenApply(end -> end instanceof ProbeOutcome.Failed failed
                ? failed.problem().text()
                : end.equals(ProbeOutcome.PASSED) ? "passed" : end.toString());
    }

    private String probe(String protocol, int port, Map<String, String> check) throws Exception {
        return start(protocol, "db.test", port, check).get();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200 OK~~, passed",
        "HTTP/1.0 204~~, passed",
        "HTTP/1.1 103 Hints~Link: a~~HTTP/1.1 200 OK~~, passed",
        "HTTP/1.1 302 Found~Location: /login~~, HTTP 302",
        "HTTP/1.1 503 Busy~~HTTP/1.1 200 OK~, HTTP 503",
        "HTTP/1.1 2000~, bad answer",
        "SSH-2.0~HTTP/1.1 200 OK~, bad answer",
        "HTTP/1.1 200, bad answer",
        "'', bad answer"
    })
    void onlyTheFinalStatusLineCounts(String response, String outcome) throws Exception {
        try (ScriptedTarget target = ScriptedTarget.of(sends(response.replace("~", "\r\n")))) {
            assertThat(probe("http", target.port(), Map.of("http", "a", "path", "/ready?x=1")))
                    .isEqualTo(outcome);
            assertThat(target.requestLines()).startsWith("GET /ready?x=1 HTTP/1.1", "Host: db.test:" + target.port());
        }
    }

    @Test
    void tcpPassesIfThePortIsOpen() throws Exception {
        try (ScriptedTarget target = ScriptedTarget.of(sends(""))) {
            assertThat(probe("https", target.port(), Map.of("tcp", "a"))).isEqualTo("passed");
        }
        assertThat(probe("tcp", FreePorts.next(), Map.of("tcp", "a"))).isEqualTo("refused");
    }

    @ParameterizedTest
    @CsvSource({"S, passed", "N, passed", "Ecould not fork, not serving", "SSH-2.0, bad answer", "'', bad answer"})
    void postgresHasToAnswer(String answer, String expected) throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> outcome =
                    start("postgres", "db.test", listener.getLocalPort(), Map.of("tcp", "a"));
            try (Socket socket = listener.accept()) {
                assertThat(socket.getInputStream().readNBytes(8)).asHexString().isEqualTo("0000000804D2162F");
                sends(answer).run(socket);
            }
            assertThat(outcome.get()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, bad answer", "100, bad answer"})
    void endlessHeadersLeaveNoSocket(int status, String outcome) throws Exception {
        try (ScriptedTarget target = ScriptedTarget.of(socket -> {
            sends("HTTP/1.1 " + status + "\r\n").run(socket);
            while (!socket.isClosed()) {
                sends("More: headers\r\n".repeat(100)).run(socket);
            }
        })) {
            assertThat(probe("http", target.port(), Map.of("http", "a"))).isEqualTo(outcome);
            await().until(() -> !target.hasConnection());
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"http, http", "http, https", "grpc, grpc", "grpc, grpcs"})
    void silentTargetLeavesNoSocketAndClosedPortIsRefused(String kind, String protocol) throws Exception {
        try (ScriptedTarget target =
                ScriptedTarget.of(socket -> socket.getInputStream().transferTo(OutputStream.nullOutputStream()))) {
            CompletableFuture<String> outcome = start(protocol, "db.test", target.port(), Map.of(kind, "a"));
            await().until(target::hasConnection);

            transport.thread().execute(expiry);

            assertThat(outcome.get()).isEqualTo("timeout");
            // HTTP/2 would wait for 30 s.
            await().atMost(ofSeconds(20)).until(() -> !target.hasConnection());
        }
        assertThat(probe(protocol, FreePorts.next(), Map.of(kind, "a"))).isEqualTo("refused");
    }

    @Tag("long")
    @Test
    void certificateNeedsATrustedAuthorityAndTheName(@TempDir Path folder) throws Exception {
        TargetCertificate certificate = TargetCertificate.create(folder, "db.test");
        try (ScriptedTarget target = new ScriptedTarget(certificate.newListener(), 0, sends(OK))) {
            assertThat(probe("https", target.port(), Map.of("http", "a", "verify", "false")))
                    .isEqualTo("passed");
            assertThat(probe("https", target.port(), Map.of("http", "a"))).isEqualTo("certificate");
            trust(certificate);
            assertThat(probe("https", target.port(), Map.of("http", "a"))).isEqualTo("passed");
            assertThat(start("https", "db.test.", target.port(), Map.of("http", "a"))
                            .get())
                    .isEqualTo("passed");
            assertThat(start("https", "other.test", target.port(), Map.of("http", "a"))
                            .get())
                    .isEqualTo("certificate");
            assertThat(start("https", "my_db.test", target.port(), Map.of("http", "a", "verify", "false"))
                            .get())
                    .isEqualTo("passed");
            assertThat(probe("http", target.port(), Map.of("http", "a"))).isEqualTo("bad answer");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"grpc", "grpcs"})
    void grpcPassesIfTheNamedServiceServes(String protocol, @TempDir Path folder) throws Exception {
        TargetCertificate certificate = TargetCertificate.create(folder, "db.test");
        trust(certificate);
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("good", ServingStatus.SERVING);
        health.setStatus("ill", ServingStatus.NOT_SERVING);
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        protocol.equals("grpcs") ? certificate.forGrpc() : InsecureServerCredentials.create())
                .addService(health.getHealthService())
                .build()
                .start();
        try (ScriptedTarget http = ScriptedTarget.of(sends(OK))) {
            assertThat(probe(protocol, server.getPort(), Map.of("grpc", "a"))).isEqualTo("passed");
            assertThat(probe(protocol, server.getPort(), Map.of("grpc", "a", "service", "good")))
                    .isEqualTo("passed");
            assertThat(probe(protocol, server.getPort(), Map.of("grpc", "a", "service", "ill")))
                    .isEqualTo("not serving");
            assertThat(probe(protocol, server.getPort(), Map.of("grpc", "a", "service", "unknown")))
                    .isEqualTo("not serving");
            assertThat(start("grpcs", "other.test", server.getPort(), Map.of("grpc", "a"))
                            .get())
                    .isEqualTo(protocol.equals("grpcs") ? "certificate" : "bad answer");
            assertThat(probe("grpc", http.port(), Map.of("grpc", "a"))).isEqualTo("bad answer");
        } finally {
            server.shutdownNow();
        }
    }
}
