// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.NodeRole;
import dev.muster.support.Verdict;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Network;
import dev.muster.testing.Readers;
import dev.muster.testing.TcpProxy.Direction;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections between nodes that drop data in one direction, are slow, or are reset. */
@ClusterTest(badNetwork = true)
final class CutNetworkTest {
    @Test
    @Tag("system")
    void followerWithoutIncomingDataDoesNotDeposeTheLeader(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(50);
        TestNode leader = cluster.awaitLeader();
        long term = leader.status().term();
        Network network = cluster.network();
        TestNode follower = cluster.followers().get(0);

        network.raftPort(follower).drop(Direction.REQUESTS);
        await("the term does not change")
                .during(Duration.ofSeconds(5))
                .atMost(Duration.ofSeconds(60))
                .until(() -> leader.status().term() == term);
        writers.awaitMore(100);
        assertThat(network.raftPort(follower).droppedBytes(Direction.REQUESTS)).isPositive();

        network.heal();
        follower.awaitReady();
        assertThat(cluster.awaitLeader().status().term())
                .as("term after the fault: a node increases it only after a successful pre-vote")
                .isEqualTo(term);
    }

    @Test
    @Tag("system")
    void leaderWithoutIncomingAcknowledgementsStepsDown(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(50);
        Readers readers = Readers.start(cluster);
        TestNode leader = cluster.awaitLeader();
        long term = leader.status().term();
        Network network = cluster.network();
        List<TestNode> followers = cluster.followers();

        followers.forEach(node -> network.raftPort(node).drop(Direction.REPLIES));
        // The test cannot expect a new leader: the votes between the followers are lost, too, and the old leader does
        // not vote for a node that lacks its last entry.
        await("the leader steps down")
                .atMost(Duration.ofSeconds(30))
                .until(() -> leader.status().role() != NodeRole.LEADER
                        || leader.status().term() > term);

        network.heal();
        writers.awaitMore(50);
        Verdict.require(() -> assertThat(readers.stale()).isEmpty());
    }

    @Test
    @Tag("system")
    void allNodesCatchUpAfterTheirConnectionsWereReset(TestCluster cluster) {
        breakConnections(cluster, 1);
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void allNodesCatchUpAfterTheirConnectionsWereResetRepeatedly(TestCluster cluster) {
        // With the Ratis setting append-entries.compose.enabled, one of eight rounds left a follower behind
        // permanently.
        breakConnections(cluster, 60);
    }

    private static void breakConnections(TestCluster cluster, int rounds) {
        Workload writers = cluster.startWriters(4);
        for (int round = 0; round < rounds; round++) {
            for (int reset = 0; reset < 12; reset++) {
                writers.awaitMore(30);
                cluster.nodes().forEach(node -> cluster.network().raftPort(node).reset());
            }
            writers.awaitMore(100);
            long written = cluster.writeOutcomes().highestRevision();
            for (TestNode node : cluster.nodes()) {
                await(node + " has revision " + written + " after round " + round)
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> node.status().position().revision() >= written);
            }
        }
    }

    @Test
    @Tag("system")
    void slowFollowerDoesNotDelayWrites(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(50);
        TestNode leader = cluster.awaitLeader();
        TestNode slow = cluster.followers().get(0);

        cluster.network().raftPort(slow).delay(Direction.REQUESTS, Duration.ofMillis(50));
        long start = System.nanoTime();
        writers.awaitMore(200);

        assertThat(cluster.writeOutcomes().longestGapSince(start)).isLessThan(Duration.ofSeconds(1));
        assertThat(cluster.awaitLeader()).isSameAs(leader);
    }
}
