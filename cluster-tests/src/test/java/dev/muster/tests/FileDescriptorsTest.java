// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that may open few files. */
@ClusterTest(nodes = 1)
@Tag("long")
final class FileDescriptorsTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final int DNS_PORT_OFFSET = 3;
    private static final int LIMIT = 1_024;

    /** Less than the time after which a port closes an idle connection. */
    private static final int REFUSAL_MILLIS = 4_000;

    @Test
    void idleConnectionsToAllPortsLeaveEnoughForTheLog(TestCluster cluster) throws IOException, InterruptedException {
        TestNode node = cluster.awaitLeader();
        int monitoring = cluster.sparePort();
        node.stop();
        node.set("dns=on");
        node.set("http.monitoring=127.0.0.1:" + monitoring);
        node.restart();
        Workload writers = cluster.startWriters(1).awaitMore(1);
        limitFiles(node, LIMIT);
        List<Socket> idle = new ArrayList<>();
        try {
            for (int port :
                    List.of(node.port() + HTTP_PORT_OFFSET, monitoring, node.port() + DNS_PORT_OFFSET, node.port())) {
                for (int i = 0; i <= LIMIT / 2; i++) {
                    idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
                }
                Socket last = idle.get(idle.size() - 1);
                last.setSoTimeout(REFUSAL_MILLIS);
                assertThat(last.getInputStream().read())
                        .as("port %d closes it", port)
                        .isEqualTo(-1);
            }
            assertThat(openFiles(node)).isLessThan(LIMIT * 9 / 10);
            writers.awaitMore(10).stop();
        } finally {
            for (Socket each : idle) {
                each.close();
            }
        }
    }

    private static void limitFiles(TestNode node, long limit) throws IOException, InterruptedException {
        Process change = new ProcessBuilder("prlimit", "--pid=" + node.pid(), "--nofile=" + limit)
                .inheritIO()
                .start();
        assertThat(change.waitFor()).isZero();
    }

    private static long openFiles(TestNode node) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc", String.valueOf(node.pid()), "fd"))) {
            return files.count();
        }
    }
}
