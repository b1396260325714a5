// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.node.TlsEngine;
import dev.muster.config.node.TlsMode;
import dev.muster.server.Hang;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLink;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(Hang.SECONDS)
@ParameterizedClass
@EnumSource(
        value = TlsEngine.class,
        names = {"NATIVE", "JDK"})
final class NodeTlsTest {
    private static final int TIMEOUT_MILLIS = 20_000;

    @TempDir
    private static Path folder;

    @Parameter
    private TlsEngine engine;

    @BeforeAll
    static void createCertificates() throws IOException {
        issue("own");
        issue("other");
    }

    @ParameterizedTest
    @CsvSource({
        "off, off",
        "off, allow",
        "allow, off",
        "allow, prefer",
        "prefer, allow",
        "prefer, require",
        "require, prefer",
        "require, require"
    })
    void nodesInNeighbouringModesReachEachOther(String server, String client) throws IOException {
        try (Ports ports = new Ports(tls(server, "own", "n1"))) {
            NodeTls node = tls(client, "own", "n2");
            ports.ping(node);
            assertThat(ports.status(node)).isEqualTo(ServingStatus.SERVING);
        }
    }

    @Test
    void requireRejectsPlaintextOnBothPorts() throws IOException {
        try (Ports ports = new Ports(tls("require", "own", "n1"))) {
            assertThatThrownBy(() -> ports.ping(NodeTls.OFF)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> ports.status(NodeTls.OFF))
                    .hasRootCauseMessage(
                            "First received frame was not SETTINGS. Hex dump for first 5 bytes: 1503030002");
        }
    }

    @Test
    void certificatesOfOtherAuthoritiesAreRejectedOnBothPorts() throws IOException {
        try (Ports ports = new Ports(tls("require", "own", "n1"))) {
            // This client trusts the server, so that only the server can reject the connection.
            NodeTls stranger = new NodeTls(
                    TlsMode.REQUIRE,
                    engine,
                    Optional.of(() -> load(TlsFiles.of(
                            folder.resolve("own/ca.pem"),
                            folder.resolve("other/n2.pem"),
                            folder.resolve("other/n2-key.pem")))));
            assertThatThrownBy(() -> ports.ping(stranger)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> ports.status(stranger)).isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void aFailedHandshakeIsNoSilence() throws IOException {
        String address;
        try (PeerCalls calls = new PeerCalls(tls("require", "other", "n2"));
                Ports ports = new Ports(tls("require", "own", "n1"))) {
            address = "127.0.0.1:" + ports.clients.getPort();
            assertThatThrownBy(calls.statusUnlessSilent(address)::join).hasMessageContaining("PKIX");
        }
        try (PeerCalls calls = new PeerCalls(NodeTls.OFF)) {
            assertThat(calls.statusUnlessSilent(address).join()).isEmpty();
        }
    }

    @Test
    void aClientCannotUseTheRaftPort() throws IOException {
        try (Ports ports = new Ports(tls("require", "own", "n1"))) {
            NodeTls client = tls("require", "own", "orders");
            assertThat(ports.status(client)).isEqualTo(ServingStatus.SERVING);
            assertThatThrownBy(() -> ports.ping(client)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aNodeDoesNotConnectToAClientThatPosesAsANode() throws IOException {
        try (Ports ports = new Ports(tls("require", "own", "orders"))) {
            NodeTls node = tls("require", "own", "n2");
            assertThatThrownBy(() -> ports.ping(node)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> ports.status(node)).isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void requireLetsOnlyNodesCallTheServicesForNodes() throws IOException {
        try (Ports ports = new Ports(tls("require", "own", "n1"))) {
            assertThat(ports.statusForNodes(tls("require", "own", "n2"))).isEqualTo(ServingStatus.SERVING);
            assertThatThrownBy(() -> ports.statusForNodes(tls("require", "own", "orders")))
                    .hasMessageContaining("PERMISSION_DENIED: only nodes of the cluster");
        }
        try (Ports ports = new Ports(tls("prefer", "own", "n1"))) {
            assertThat(ports.statusForNodes(NodeTls.OFF)).isEqualTo(ServingStatus.SERVING);
        }
    }

    @Test
    void aWarningPrecedesTheEndOfTheCertificate() {
        NodeTls node = tls("require", "own", "n1");
        Instant expiry = node.certificateExpiry().get(NodeTls.NODE);
        assertThat(node.expiryWarning(expiry.minus(Duration.ofDays(15)))).isEmpty();
        assertThat(node.expiryWarning(expiry.minus(Duration.ofDays(13))))
                .hasValueSatisfying(warning ->
                        assertThat(warning).contains(expiry.toString().substring(0, 10)));
    }

    @Test
    void newConnectionsUseTheNewestCertificateOnBothPorts() throws IOException {
        AtomicReference<TlsCredentials> newest = new AtomicReference<>(credentials("own", "n1"));
        try (Ports ports = new Ports(new NodeTls(TlsMode.PREFER, engine, Optional.of(newest::get)))) {
            assertThat(ports.certificates()).containsOnly(newest.get().chain().get(0));

            newest.set(credentials("own", "n2"));

            assertThat(ports.certificates()).containsOnly(newest.get().chain().get(0));
        }
    }

    private static void issue(String authority) throws IOException {
        new TlsFolder(folder.resolve(authority))
                .create(
                        List.of(
                                Subject.node("n1", List.of("n1")),
                                Subject.node("n2", List.of("n2")),
                                Subject.client("orders")),
                        Instant.now(),
                        Duration.ofDays(1));
    }

    private NodeTls tls(String mode, String authority, String owner) {
        TlsCredentials credentials = credentials(authority, owner);
        return mode.equals("off")
                ? NodeTls.OFF
                : new NodeTls(TlsMode.valueOf(mode.toUpperCase(Locale.ROOT)), engine, Optional.of(() -> credentials));
    }

    private static TlsCredentials credentials(String authority, String owner) {
        Path files = folder.resolve(authority);
        return load(
                TlsFiles.of(files.resolve("ca.pem"), files.resolve(owner + ".pem"), files.resolve(owner + "-key.pem")));
    }

    private static TlsCredentials load(TlsFiles files) {
        try {
            return TlsCredentials.load(files);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** A Raft port that refuses every request, and a client port with a health service. */
    private static final class Ports implements AutoCloseable {
        private final PeerServer raft;
        private final Server clients;
        private final Server nodes;

        Ports(NodeTls tls) throws IOException {
            InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            raft = new PeerServer(any, tls.raftPort(), request -> {
                throw new IOException("this port accepts no requests");
            });
            raft.start();
            BindableService health = new HealthStatusManager().getHealthService();
            clients = NettyServerBuilder.forAddress(any, tls.clientPort())
                    .addService(health)
                    .build()
                    .start();
            nodes = NettyServerBuilder.forAddress(any, tls.clientPort())
                    .addService(ServerInterceptors.intercept(health, tls.nodesOnly()))
                    .build()
                    .start();
        }

        void ping(NodeTls from) throws IOException {
            try (PeerLink link =
                    new PeerLink(raft.address(), new PeerConnector(from.raftPort()), TIMEOUT_MILLIS, TIMEOUT_MILLIS)) {
                link.ping(PingRequestType.HEALTH, new byte[0]);
            }
        }

        ServingStatus status(NodeTls from) {
            return status(from, clients);
        }

        ServingStatus statusForNodes(NodeTls from) {
            return status(from, nodes);
        }

        private static ServingStatus status(NodeTls from, Server server) {
            ManagedChannel channel =
                    from.channelTo("127.0.0.1:" + server.getPort()).build();
            try {
                return HealthGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus();
            } finally {
                channel.shutdownNow();
            }
        }

        /** The certificates that the two ports present. */
        List<Certificate> certificates() throws IOException {
            return List.of(certificate(raft.address().getPort()), certificate(clients.getPort()));
        }

        private static Certificate certificate(int port) throws IOException {
            try (SSLSocket socket = (SSLSocket) credentials("own", "n2")
                    .context()
                    .getSocketFactory()
                    .createSocket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.startHandshake();
                return socket.getSession().getPeerCertificates()[0];
            }
        }

        @Override
        public void close() throws IOException {
            clients.shutdownNow();
            nodes.shutdownNow();
            raft.close();
        }
    }
}
