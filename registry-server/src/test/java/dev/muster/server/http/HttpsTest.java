// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.node.TlsMode;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.FileDescriptorShare;
import dev.muster.server.rpc.TestNode;
import dev.muster.server.tls.NodeTls;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port of nodes with TLS, in a cluster without access rules. */
final class HttpsTest {
    @TempDir
    private Path certificates;

    @Test
    void aCertificateOpensAClusterThatRequiresOne() throws Exception {
        try (TestNode node = start(TlsMode.REQUIRE);
                HttpPort port = open(node, TlsMode.REQUIRE)) {
            assertThat(get(port, "https", files(Optional.of("orders"))).statusCode())
                    .isEqualTo(200);
            HttpResponse<String> anonymous = get(port, "https", files(Optional.empty()));
            assertThat(anonymous.statusCode()).isEqualTo(401);
            assertThat(anonymous.body()).contains("accepts only clients with a certificate");
            assertThat(get(port, "http", files(Optional.empty())).body()).contains("begin the URL with https");
        }
    }

    @Test
    void bothFormsWorkDuringAMigration() throws Exception {
        try (TestNode node = start(TlsMode.ALLOW);
                HttpPort port = open(node, TlsMode.ALLOW)) {
            assertThat(get(port, "https", files(Optional.empty())).statusCode()).isEqualTo(200);
            assertThat(get(port, "http", files(Optional.empty())).statusCode()).isEqualTo(200);
        }
    }

    private TestNode start(TlsMode mode) throws IOException {
        new TlsFolder(certificates)
                .create(
                        List.of(Subject.node("node-1", List.of("127.0.0.1")), Subject.client("orders")),
                        Instant.now(),
                        Duration.ofDays(1));
        return TestNode.leader(TestNode.config().withTls(tls(mode)));
    }

    private NodeTls tls(TlsMode mode) {
        return NodeTls.of(new ServerConfig.Tls(mode, Optional.of(files(Optional.of("node-1")))));
    }

    private HttpPort open(TestNode node, TlsMode mode) throws IOException {
        return HttpPort.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                FileDescriptorShare.HTTP_PORT,
                node.server.services().budget(),
                tls(mode),
                List.of(),
                HttpRoutes.all(
                        node.server.localCalls(),
                        "1.0",
                        address -> new CompletableFuture<>(),
                        format -> {
                            throw new UnsupportedOperationException();
                        },
                        node.server.services().metrics()::census,
                        new NoProbes(),
                        new BridgeCallerFactory(node.server, new CatchUpTracker()),
                        Router.NOT_FOUND));
    }

    private TlsFiles files(Optional<String> owner) {
        return owner.map(name -> TlsFiles.of(
                        certificates.resolve("ca.pem"),
                        certificates.resolve(name + ".pem"),
                        certificates.resolve(name + "-key.pem")))
                .orElseGet(() -> new TlsFiles(certificates.resolve("ca.pem"), Optional.empty(), Optional.empty()));
    }

    private static HttpResponse<String> get(HttpPort port, String scheme, TlsFiles files)
            throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .sslContext(TlsCredentials.load(files).context())
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + port.port() + "/v1/services"))
                                .timeout(Duration.ofSeconds(20))
                                .build(),
                        BodyHandlers.ofString());
    }
}
