// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** HAProxy in TCP mode before the client ports of a cluster. Not thread-safe. */
final class Haproxy implements AutoCloseable {
    private final Path program = Programs.find("haproxy");
    private final int port = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final Path configuration;
    private Child process;

    Haproxy(TestCluster cluster) throws IOException {
        StringBuilder text = new StringBuilder("""
                global
                  stats socket ipv4@127.0.0.1:%d level admin
                  hard-stop-after 1s
                  maxconn 500
                listen muster
                  bind 127.0.0.1:%d
                  timeout connect 2s
                  timeout client 5m
                  timeout server 5m
                """.formatted(adminPort, port));
        cluster.nodes().forEach(node -> text.append("  server " + node + " " + node.endpoint() + "\n"));
        configuration = Files.writeString(cluster.folder().resolve("haproxy.cfg"), text);
        start();
    }

    String endpoint() {
        return "127.0.0.1:" + port;
    }

    void start(String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString(), "-f", configuration.toString()));
        command.addAll(List.of(options));
        Path log = configuration.resolveSibling("haproxy.log");
        process = Child.of(command).start(log);
        await("HAProxy listens, see " + log)
                .ignoreExceptions()
                .until(() -> ask("show info").contains("Pid: " + process.pid()));
    }

    /** Returns when the former process has closed its connections. */
    void reload() throws IOException {
        Child former = process;
        start("-sf", Long.toString(former.pid()));
        former.awaitExit();
    }

    /** The ids of the connections of clients. */
    List<String> connections() throws IOException {
        return ask("show sess")
                .lines()
                .filter(line -> line.contains("fe=muster"))
                .map(line -> line.substring(0, line.indexOf(':')))
                .toList();
    }

    void reset(String connection) throws IOException {
        assertThat(ask("shutdown session " + connection)).isBlank();
    }

    private String ask(String command) throws IOException {
        try (Socket admin = new Socket(InetAddress.getLoopbackAddress(), adminPort)) {
            admin.getOutputStream().write((command + "\n").getBytes(StandardCharsets.US_ASCII));
            return new String(admin.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
