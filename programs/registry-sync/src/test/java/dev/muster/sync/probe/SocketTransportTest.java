// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import static dev.muster.sync.probe.ScriptedTarget.sends;
import static java.nio.charset.StandardCharsets.US_ASCII;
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
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
        "HTTP/1.1 200 OK~Server: a~, bad answer",
        "HTTP/1.1 200 OK~Content-Length: 5~~four, bad answer",
        "HTTP/1.1 200 OK~Content-Length: many~~, bad answer",
        "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~2~ok~, bad answer",
        "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~ok~, bad answer",
        "HTTP/1.1 200 OK~~up to the end of the connection, passed",
        "'', bad answer"
    })
    void finalResponseHasToBeASuccessAndComplete(String response, String outcome) throws Exception {
        try (ScriptedTarget target = ScriptedTarget.of(sends(response.replace("~", "\r\n")))) {
            assertThat(probe("http", target.port(), Map.of("http", "a", "path", "/ready?x=1")))
                    .isEqualTo(outcome);
            assertThat(target.requestLines()).startsWith("GET /ready?x=1 HTTP/1.1", "Host: db.test:" + target.port());
        }
    }

    /** The target keeps the connection open, so only the response itself can tell that it is complete. */
    private static ScriptedTarget stallingAfter(String response, CountDownLatch sent) throws IOException {
        return ScriptedTarget.of(socket -> {
            sends(response.replace("~", "\r\n")).run(socket);
            sent.countDown();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 204 No Content~~",
                "HTTP/1.1 200 OK~Content-Length: 0~~",
                "HTTP/1.1 200 OK~content-length:4 ~~four",
                "HTTP/1.1 200 OK\nContent-Length: 2\n\nok and more",
                "HTTP/1.1 100~Content-Length: 9~~HTTP/1.1 200~Content-Length: 1~~a",
                "HTTP/1.1 200 OK~Content-Length: 99~Transfer-Encoding: gzip, Chunked~~A;a=b~0123456789~1~\n~0~Trailer: a~~"
            })
    void completeResponsePassesWhileTheConnectionIsOpen(String response) throws Exception {
        try (ScriptedTarget target = stallingAfter(response, new CountDownLatch(1))) {
            assertThat(probe("http", target.port(), Map.of("http", "a"))).isEqualTo("passed");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200 OK~, 0, timeout",
        "HTTP/1.1 200 OK~Content-Length: 200~~, 0, timeout",
        "HTTP/1.1 200 OK~Content-Length: 200~~, 199, timeout",
        "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~2~ok~0~, 0, timeout",
        "HTTP/1.1 200 OK~~, 10, timeout",
        "HTTP/1.1 200 OK~Content-Length: 3000000~~, 65535, timeout",
        "HTTP/1.1 200 OK~Content-Length: 3000000~~, 65536, passed",
        "HTTP/1.1 200 OK~~, 65536, passed",
        "HTTP/1.1 503 Busy~Content-Length: 200~~, 0, HTTP 503"
    })
    void stalledResponsePassesOnlyAfter64KibOfItsBody(String head, int bodyBytes, String expected) throws Exception {
        CountDownLatch sent = new CountDownLatch(1);
        try (ScriptedTarget target = stallingAfter(head + "x".repeat(bodyBytes), sent)) {
            CompletableFuture<String> outcome = start("http", "db.test", target.port(), Map.of("http", "a"));
            sent.await();
            if (expected.equals("timeout")) {
                var _ = transport.thread().schedule(expiry, 50, TimeUnit.MILLISECONDS);
            }

            assertThat(outcome.get()).isEqualTo(expected);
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
    @CsvSource({"Ecould not fork, not serving", "SSH-2.0, bad answer", "N, bad answer", "'', bad answer"})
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

    /**
     * Reads the startup message, and answers it with a message of this type. In the content, a bar stands for a zero
     * byte. The answer is one write, because the probe closes the connection as soon as the first bytes decide.
     */
    private static void answerStartup(Socket socket, char type, String content) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        assertThat(in.readNBytes(in.readInt() - 4)).asString(US_ASCII).startsWith("\0\3\0\0user\0muster-checker\0");
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeByte(type);
        out.writeInt(4 + content.length());
        out.writeBytes(content.replace('|', '\0'));
        out.flush();
    }

    @ParameterizedTest
    @CsvSource({
        "R, ||||, passed",
        "E, SFATAL|C28000|Mno entry in pg_hba.conf||, passed",
        "E, SFATAL|C08P01|Mno such database||, passed",
        "E, SFATAL|C58000|Mno pool for this user||, passed",
        "E, SFATAL|CXX000|Mno such tenant||, passed",
        "E, SFATAL|C57P03|Mthe database system is starting up||, not serving",
        "E, SFATAL|C53300|Mtoo many clients||, not serving",
        "E, SFATAL|Mno code||, bad answer",
        "H, TTP, bad answer"
    })
    void postgresHasToAcceptLogins(char type, String content, String expected) throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> outcome =
                    start("postgres", "db.test", listener.getLocalPort(), Map.of("tcp", "a"));
            try (Socket socket = listener.accept()) {
                socket.getInputStream().skipNBytes(8);
                sends("N").run(socket);
                answerStartup(socket, type, content);

                assertThat(outcome.get()).isEqualTo(expected);
            }
        }
    }

    @Test
    void errorOfPostgresMayArriveInPieces() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> outcome =
                    start("postgres", "db.test", listener.getLocalPort(), Map.of("tcp", "a"));
            try (Socket socket = listener.accept()) {
                socket.setTcpNoDelay(true);
                socket.getInputStream().skipNBytes(8);
                for (String piece : List.of("E\0", "\0\0\fC5")) {
                    sends(piece).run(socket);
                    await().during(Duration.ofMillis(100)).until(() -> !outcome.isDone());
                }
                sends("7P03\0\0").run(socket);

                assertThat(outcome.get()).isEqualTo("not serving");
            }
        }
    }

    /** A pooler that demands a client certificate. */
    @Tag("system")
    @Test
    void postgresIsAskedWithoutTlsIfTheHandshakeFails() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> outcome =
                    start("postgres", "db.test", listener.getLocalPort(), Map.of("tcp", "a"));
            try (Socket socket = listener.accept()) {
                socket.getInputStream().skipNBytes(8);
                sends("S").run(socket);
                assertThat(socket.getInputStream().read()).as("a TLS handshake").isEqualTo(22);
            }
            try (Socket socket = listener.accept()) {
                answerStartup(socket, 'E', "SFATAL|C08P01|MSSL required||");

                assertThat(outcome.get()).isEqualTo("passed");
            }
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

    @Tag("system")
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

    @Tag("system")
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

    @Tag("system")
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
