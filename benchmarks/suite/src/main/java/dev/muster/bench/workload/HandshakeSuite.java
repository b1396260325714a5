// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.muster.SingleNode;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.tls.TlsCredentials;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Measures the processor time of a node that has just started for connections with mutual TLS, until it has sent the settings of HTTP/2. Each
 * client has a certificate of its own and resumes no session, as in a fleet that moves to this node. The handshake is the difference to a node
 * without TLS.
 */
final class HandshakeSuite implements Suite {

    private static final int CLIENTS = 500;

    @Override
    public List<String> workloads() {
        return List.of("TLS handshakes of " + CLIENTS + " clients");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Duration.ofSeconds(15);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        double plaintextSeconds = plaintextSeconds(trial);
        try (SingleNode node = SingleNode.withTls(trial.kind(), trial.emptyFolder(), CLIENTS);
                Target first = node.connect()) {
            Instances.ofOne("ready", 1).fill(first);
            List<SSLContext> clients = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                clients.add(TlsCredentials.load(node.files(client)).context());
            }
            CpuUsage cpu = CpuUsage.start(node.process());
            double before = node.process().cpuSeconds();
            for (SSLContext client : clients) {
                connect(client, node.port());
            }
            double seconds = node.process().cpuSeconds() - before - plaintextSeconds;
            trial.report(
                    workloads().get(0),
                    cpu.addTo(Figures.of(Figure.HANDSHAKE_MILLIS, seconds * 1000 / CLIENTS), CLIENTS));
        }
    }

    private static double plaintextSeconds(Trial trial) throws Exception {
        try (SingleNode node = SingleNode.plaintext(trial.kind(), trial.emptyFolder());
                Target first = node.connect()) {
            Instances.ofOne("ready", 1).fill(first);
            double before = node.process().cpuSeconds();
            for (int client = 0; client < CLIENTS; client++) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
                    awaitSettings(socket);
                }
            }
            return node.process().cpuSeconds() - before;
        }
    }

    private static void connect(SSLContext client, int port) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) client.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            awaitSettings(socket);
        }
    }

    private static void awaitSettings(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(30_000);
        if (socket.getInputStream().read() < 0) {
            throw new EOFException("the node has closed the connection without an answer");
        }
    }
}
