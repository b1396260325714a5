// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.internal.KnownNodes;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Network;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One follower and a client lose their connection to the leader, while the other follower still reaches it. */
@ClusterTest(badNetwork = true)
@Tag("system")
final class UnreachableLeaderTest {
    private static final Duration LONGEST_GAP = Duration.ofSeconds(4);

    @Test
    void clientThatLosesTheLeaderWritesThroughAnotherNode(TestCluster cluster) {
        Network network = cluster.network();
        MusterClient client = connect(cluster, network.endpoints());
        Workload writers = cluster.startWriters(client, 2).awaitMore(100);
        TestNode leader = cluster.awaitLeader();
        TestNode follower = cluster.followers().get(0);

        long start = System.nanoTime();
        network.cut(leader, follower);
        network.cutClients(leader);
        writers.awaitMore(100);

        assertServed(cluster, start);
    }

    @Test
    void clientOfAFollowerThatLosesTheLeaderWritesThroughAnotherNode(TestCluster cluster) {
        Network network = cluster.network();
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        TestNode follower = followers.get(0);
        TestNode other = followers.get(1);
        network.cutClients(leader);
        MusterClient client = connect(cluster, network.clientPort(follower).endpoint());
        Workload writers = cluster.startWriters(client, 2).awaitMore(100);
        await("the client knows the other follower")
                .until(() ->
                        KnownNodes.of(client).contains(network.clientPort(other).endpoint()));

        long start = System.nanoTime();
        network.cut(leader, follower);
        writers.awaitMore(100);

        assertServed(cluster, start);
    }

    /** Returns a client with the default lease time. */
    private static MusterClient connect(TestCluster cluster, String... endpoints) {
        return cluster.clientOf(builder -> builder.endpoints(endpoints).sessionTtl(Duration.ofSeconds(10)));
    }

    private static void assertServed(TestCluster cluster, long start) {
        assertThat(cluster.writeOutcomes().longestGapSince(start)).isLessThan(LONGEST_GAP);
        assertThat(cluster.writeOutcomes().unknown()).isZero();
    }
}
