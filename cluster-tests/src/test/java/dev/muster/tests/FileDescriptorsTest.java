// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that may open few files. */
@ClusterTest(nodes = 1)
@Tag("system")
final class FileDescriptorsTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final int DNS_PORT_OFFSET = 3;
    private static final int LIMIT = 1_024;

    /** Less than the time after which a port closes an idle connection. */
    private static final Duration REFUSAL = Duration.ofSeconds(4);

    @Test
    void idleConnectionsToAllPortsLeaveEnoughForTheLog(TestCluster cluster) throws IOException, InterruptedException {
        TestNode node = cluster.awaitLeader();
        int monitoring = cluster.sparePort();
        node.stop();
        node.install(Release.current().withoutCoverage());
        node.set("dns=on");
        node.set("http.monitoring=127.0.0.1:" + monitoring);
        node.restart();
        Workload writers = cluster.startWriters(1).awaitMore(1);
        limitFiles(node, LIMIT);
        List<SocketChannel> idle = new ArrayList<>();
        try {
            for (int port :
                    List.of(node.port() + HTTP_PORT_OFFSET, monitoring, node.port() + DNS_PORT_OFFSET, node.port())) {
                int first = idle.size();
                for (int i = 0; i <= LIMIT / 2; i++) {
                    idle.add(SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
                }
                // A full port closes the new connection, or one that still waits for its start.
                await("port " + port + " closes a connection")
                        .atMost(REFUSAL)
                        .until(() -> isAnyClosed(idle.subList(first, idle.size())));
            }
            assertThat(openFiles(node)).isLessThan(LIMIT * 9 / 10);
            writers.awaitMore(10).stop();
        } finally {
            for (SocketChannel each : idle) {
                each.close();
            }
        }
    }

    private static boolean isAnyClosed(List<SocketChannel> connections) throws IOException {
        ByteBuffer greeting = ByteBuffer.allocate(256);
        for (SocketChannel each : connections) {
            each.configureBlocking(false);
            if (each.read(greeting.clear()) < 0) {
                return true;
            }
        }
        return false;
    }

    private static void limitFiles(TestNode node, long limit) {
        Child.of("prlimit", "--pid=" + node.pid(), "--nofile=" + limit).runOrFail();
    }

    private static long openFiles(TestNode node) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc", String.valueOf(node.pid()), "fd"))) {
            return files.count();
        }
    }
}
