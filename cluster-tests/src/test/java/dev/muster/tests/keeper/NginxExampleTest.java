// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.FreePorts;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Programs;
import dev.muster.testing.Release;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** nginx with the configuration and the manifest of the distribution. The test is both caller and application. */
@Tag("system")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
final class NginxExampleTest {
    private static final int TIMEOUT_MILLIS = 30_000;

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final KeptUnit nginx = new KeptUnit(host, "nginx");
    private final int port = FreePorts.next();
    private ServerSocket server;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        server.setSoTimeout(TIMEOUT_MILLIS);
        Files.writeString(
                Files.createDirectory(host.folder().resolve("nginx")).resolve("fixed.conf"),
                "upstream orders { server 127.0.0.1:" + server.getLocalPort() + "; }");
        Files.writeString(
                host.folder().resolve("nginx.conf"),
                relocated(Files.readString(Path.of("../deploy/src/main/dist/conf/nginx.conf"))));
        host.manifest(nginx.name(), relocated(Example.text("nginx")));
        host.keeper(Release.current(), List.of("none"));
        nginx.awaitReady();
    }

    @AfterEach
    void closeServer() throws IOException {
        server.close();
    }

    @Test
    void applicationGetsHostAddressAndSchemeOfTheCaller() throws IOException {
        assertThat(forwarded("GET / HTTP/1.1", "Host: shop.example", "X-Forwarded-For: a", "Forwarded: for=a"))
                .containsExactlyInAnyOrder(
                        "GET / HTTP/1.1",
                        "Host: shop.example",
                        "Connection: close",
                        "X-Forwarded-For: 127.0.0.1",
                        "X-Forwarded-Host: shop.example",
                        "X-Forwarded-Proto: http");
        for (String header : List.of("Host: shop.example:8080", "Host: [::1]:8080", "Host: [::1]")) {
            assertThat(forwarded("GET / HTTP/1.1", header)).contains(header);
        }
        assertThat(forwarded("GET / HTTP/1.0")).anyMatch(line -> line.matches("Host: .+"));
    }

    @Test
    void onlyWebSocketsAreUpgraded() throws IOException {
        try (Peer caller = call("GET / HTTP/1.1", "Host: shop", "Connection: Upgrade", "Upgrade: WebSocket");
                Peer application = Peer.of(server.accept())) {
            assertThat(application.receive()).contains("GET / HTTP/1.1", "Connection: upgrade", "Upgrade: websocket");
            application.send("HTTP/1.1 101 Switching Protocols", "Connection: upgrade", "Upgrade: websocket");
            assertThat(caller.receive()).startsWith("HTTP/1.1 101 Switching Protocols");

            caller.send("ping");
            assertThat(application.receive()).containsExactly("ping");
            application.send("pong");
            assertThat(caller.receive()).containsExactly("pong");
        }
        assertThat(forwarded("GET / HTTP/1.1", "Host: shop", "Connection: Upgrade", "Upgrade: h2c"))
                .contains("Connection: close")
                .doesNotContain("Upgrade: h2c");
    }

    @Test
    void openCallDelaysReplacementForLessThanTheDefaultGrace() throws IOException {
        try (Peer caller = call("GET /slow HTTP/1.0");
                Peer application = Peer.of(server.accept())) {
            assertThat(application.receive()).isNotEmpty();
            host.manifest(nginx.name(), relocated(Example.text("nginx")) + "environment: {VERSION: two}\n");

            Apply apply = Apply.begin(host);

            await("the call is cut").atMost(Duration.ofSeconds(8)).until(caller::receive, List::isEmpty);
            apply.succeeds();
        }
        assertThat(forwarded("GET / HTTP/1.0")).isNotEmpty();
    }

    private String relocated(String text) {
        return text.replace("/usr/sbin/nginx", Programs.find("nginx").toString())
                .replace("/var/lib/muster-nginx", host.folder().resolve("nginx").toString())
                .replace("/etc/muster", host.folder().toString())
                .replace("listen 80", "listen 127.0.0.1:" + port)
                .replace("*:80", "*:" + port);
    }

    /** Returns a request as the application receives it. */
    private List<String> forwarded(String... request) throws IOException {
        try (Peer caller = call(request);
                Peer application = Peer.of(server.accept())) {
            List<String> received = application.receive();
            application.send("HTTP/1.1 204 No Content");
            assertThat(caller.receive()).startsWith("HTTP/1.1 204 No Content");
            return received;
        }
    }

    private Peer call(String... request) throws IOException {
        Peer caller = Peer.of(new Socket(InetAddress.getLoopbackAddress(), port));
        caller.send(request);
        return caller;
    }

    /** One end of a connection, whose messages end with an empty line. */
    private record Peer(Socket socket, BufferedReader reader) implements AutoCloseable {
        static Peer of(Socket socket) throws IOException {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return new Peer(
                    socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
        }

        void send(String... lines) throws IOException {
            socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
        }

        List<String> receive() {
            return reader.lines().takeWhile(line -> !line.isEmpty()).toList();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
