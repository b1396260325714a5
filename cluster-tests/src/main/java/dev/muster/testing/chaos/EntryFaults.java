// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.NodeRole;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Faults that stop entries, but no heartbeats. A large write reveals the connections that carry entries. Stateless. */
final class EntryFaults {
    /** More than any other message has. The pings that test the MTU have 10 KB. */
    private static final int LARGE_BYTES = 12_000;

    private static final int PARTS = 3;

    private EntryFaults() {}

    /** Kills the connection to one follower, and silences as many others as the cluster tolerates. */
    static Nemesis.InjectedFault killConnection(TestCluster cluster, TestNode leader, TestNode follower) {
        cluster.nodes().stream()
                .filter(node -> node != leader && node != follower)
                .limit(cluster.nodes().size() / 2)
                .forEach(cluster.network()::silence);
        TcpProxy port = cluster.network().raftPort(follower);
        port.killNext(LARGE_BYTES);
        return writeLarge(cluster, leader, List.of(port));
    }

    static Nemesis.InjectedFault loseLargeEntries(TestCluster cluster, TestNode leader, List<TestNode> followers) {
        List<TcpProxy> ports =
                followers.stream().map(cluster.network()::raftPort).toList();
        ports.forEach(port -> port.killEach(leader, LARGE_BYTES));
        return writeLarge(cluster, leader, ports);
    }

    /** Returns when the write has killed a connection at each port. An overloaded leader may be deposed before that. */
    private static Nemesis.InjectedFault writeLarge(TestCluster cluster, TestNode leader, List<TcpProxy> ports) {
        List<Change> batch = IntStream.range(0, PARTS)
                .<Change>mapToObj(i -> Change.register(ServiceInstance.of("large", "part-" + i)
                        .endpoint("grpc", "10.0.0.1", 8080)
                        .metadata("value", "x".repeat(LARGE_BYTES / PARTS))))
                .toList();
        var _ = cluster.clientOf(leader).writeAllDirectAsync(batch);
        await("the fault has an effect: a large entry is lost")
                .pollInterval(Duration.ofMillis(50))
                .until(() -> ports.stream().allMatch(port -> port.killedConnections() > 0)
                        || leader.status().role() != NodeRole.LEADER);
        return Nemesis.injected(
                leader.name(),
                () -> ports.stream().mapToInt(TcpProxy::killedConnections).sum() + " connections were dead");
    }
}
