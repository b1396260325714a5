// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.config.node.TlsEngine;
import dev.muster.config.node.TlsMode;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.CapturedLog;
import dev.muster.server.Hang;
import dev.muster.server.http.HttpPort;
import dev.muster.server.http.Routers;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLink;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.rpc.FileDescriptorShare;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The three ports of a node whose clock the test sets. */
@Tag("system")
@Timeout(Hang.SECONDS)
@ParameterizedClass
@EnumSource(
        value = TlsEngine.class,
        names = {"NATIVE", "JDK"})
final class CertificateGuardTest {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @TempDir
    private Path folder;

    @Parameter
    private TlsEngine engine;

    private final CapturedLog log = new CapturedLog();
    private final Instant expiry = Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);
    private volatile Instant now = Instant.now();
    private HttpPort http;
    private PeerServer raft;
    private Server grpc;

    @BeforeEach
    void start() throws IOException {
        TlsFolder authority = new TlsFolder(folder);
        authority.create(List.of(Subject.node("n1", List.of()), Subject.client("renewed")), now, Duration.ofDays(9));
        authority.add(List.of(Subject.node("short", List.of())), now, Duration.between(now, expiry));
        authority.add(List.of(Subject.node("expired", List.of())), now, Duration.ofMinutes(-1));
        TlsCredentials own = credentials("n1");
        NodeTls tls = new NodeTls(TlsMode.REQUIRE, engine, Optional.of(() -> own), () -> now);
        http = HttpPort.open(
                ANY_PORT,
                FileDescriptorShare.CLIENT_PORT,
                new MemoryBudget(256 << 20, System::nanoTime),
                tls,
                List.of(),
                Routers.refusingAll());
        raft = new PeerServer(ANY_PORT, tls.raftPort(), request -> {
            throw new IOException("this port only answers pings");
        });
        raft.start();
        grpc = NettyServerBuilder.forAddress(ANY_PORT, tls.clientPort())
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
    }

    @AfterEach
    void stop() throws IOException {
        grpc.shutdownNow();
        raft.close();
        http.close();
        log.close();
    }

    @Test
    void httpConnectionIsDrainedBeforeTheExpiryAndServesNothingAfterIt() throws IOException {
        SSLContext client = credentials("short").context();
        try (SSLSocket early = connect(client, "TLSv1.3");
                SSLSocket late = connect(client, "TLSv1.3")) {
            assertThat(List.of(ask(early), ask(late)))
                    .allSatisfy(head -> assertThat(head).startsWith("HTTP/1.1").doesNotContain("connection: close"));

            now = expiry.minusSeconds(5);
            assertThat(ask(early)).contains("connection: close");

            now = expiry.plusMillis(1);
            assertThat(ask(late)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void sessionOfAnExpiredCertificateIsNotResumed(String protocol) throws Exception {
        TlsCredentials old = credentials("short");
        AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
        keys.updateIdentityCredentials(
                folder.resolve("short.pem").toFile(),
                folder.resolve("short-key.pem").toFile());
        SSLContext renewing = SSLContext.getInstance("TLS");
        renewing.init(new KeyManager[] {keys}, new TrustManager[] {old.trust()}, null);
        assertThat(servedAs(old.context(), protocol)).contains("CN=short");
        assertThat(servedAs(renewing, protocol)).contains("CN=short");
        keys.updateIdentityCredentials(
                folder.resolve("renewed.pem").toFile(),
                folder.resolve("renewed-key.pem").toFile());
        assertThat(servedAs(renewing, protocol)).as("resumed").contains("CN=short");

        now = expiry.plusMillis(1);

        assertThat(servedAs(renewing, protocol)).contains("CN=renewed");
        assertThat(servedAs(old.context(), protocol)).isEmpty();
    }

    @Test
    void earliestExpiryOfTheChainCounts() throws IOException {
        // A further certificate behind the authority takes no part in the path, but the handshake tests its dates.
        Files.writeString(
                folder.resolve("renewed.pem"),
                Files.readString(folder.resolve("ca.pem")) + Files.readString(folder.resolve("short.pem")),
                StandardOpenOption.APPEND);
        try (SSLSocket socket = connect(credentials("renewed").context(), "TLSv1.3")) {
            assertThat(ask(socket)).isNotEmpty();

            now = expiry.plusMillis(1);

            assertThat(ask(socket)).isEmpty();
        }
    }

    @Test
    void grpcCallsMoveToANewConnectionBeforeASilentStreamEnds() throws IOException {
        AtomicReference<TlsCredentials> files = new AtomicReference<>(credentials("short"));
        ManagedChannel channel = channel(files::get);
        try {
            var health = HealthGrpc.newBlockingStub(channel).withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS);
            now = expiry.minusMillis(2_050);
            var stream = health.watch(HealthCheckRequest.getDefaultInstance());
            assertThat(stream.next().getStatus()).isEqualTo(ServingStatus.SERVING);
            files.set(credentials("renewed"));

            now = expiry.minusMillis(50);
            await().until(() -> channel.getState(false) == ConnectivityState.IDLE);
            now = expiry.plusMillis(1);

            assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
                    .isEqualTo(ServingStatus.SERVING);
            assertThatThrownBy(stream::next).hasMessageContaining("UNAVAILABLE");
            assertThat(log.containing("the client port has closed")).hasSize(1);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void raftPortServesNeitherAnOpenNorAResumedConnectionAfterTheExpiry() throws IOException {
        AtomicReference<TlsCredentials> files = new AtomicReference<>(credentials("short"));
        try (PeerLink link = link(files::get)) {
            link.ping(PingRequestType.HEALTH, new byte[0]);

            now = expiry.plusMillis(1);

            assertThatThrownBy(() -> link.ping(PingRequestType.HEALTH, new byte[0]), "open")
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> link.ping(PingRequestType.HEALTH, new byte[0]), "resumed")
                    .isInstanceOf(IOException.class);
            files.set(credentials("n1"));
            assertThat(link.ping(PingRequestType.HEALTH, new byte[0])).isEmpty();
        }
    }

    @Test
    void eachPortLogsWhyItRefusesAHandshake() throws IOException {
        TlsCredentials expired = credentials("expired");
        ManagedChannel channel = channel(() -> expired);
        try (PeerLink link = link(() -> expired)) {
            assertThat(servedAs(expired.context(), "TLSv1.3")).isEmpty();
            assertThatThrownBy(() -> link.ping(PingRequestType.HEALTH, new byte[0]))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()))
                    .isInstanceOf(StatusRuntimeException.class);
        } finally {
            channel.shutdownNow();
        }

        for (String port : List.of("HTTP", "Raft", "client")) {
            List<String> lines =
                    await(port).until(() -> log.containing(port + " port has refused"), found -> !found.isEmpty());
            assertThat(lines).singleElement().asString().contains("127.0.0.1: the certificate of expired expired on");
        }
    }

    private TlsCredentials credentials(String owner) throws IOException {
        return TlsCredentials.load(TlsFiles.of(
                folder.resolve("ca.pem"), folder.resolve(owner + ".pem"), folder.resolve(owner + "-key.pem")));
    }

    private ManagedChannel channel(Supplier<TlsCredentials> files) {
        return new NodeTls(TlsMode.REQUIRE, TlsEngine.JDK, Optional.of(files))
                .channelTo("127.0.0.1:" + grpc.getPort())
                .build();
    }

    private PeerLink link(Supplier<TlsCredentials> files) {
        PeerTls tls = new PeerTls(TlsMode.REQUIRE, files, InstantSource.system());
        return new PeerLink(raft.address(), new PeerConnector(tls), TIMEOUT_MILLIS, TIMEOUT_MILLIS);
    }

    private SSLSocket connect(SSLContext client, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket(ANY_PORT.getAddress(), http.port());
        socket.setEnabledProtocols(new String[] {protocol});
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Returns the subject of the session on a new connection; empty if the node does not answer. */
    private Optional<String> servedAs(SSLContext client, String protocol) throws IOException {
        try (SSLSocket socket = connect(client, protocol)) {
            return ask(socket).isEmpty()
                    ? Optional.empty()
                    : Optional.of(socket.getSession().getLocalPrincipal().getName());
        }
    }

    /** Returns the head of a response; empty if the node closes the connection instead. */
    private static String ask(SSLSocket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        try {
            socket.getOutputStream()
                    .write("HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                head.append(line).append('\n');
            }
        } catch (SSLException | SocketException closed) {
            return "";
        }
        return head.toString();
    }
}
