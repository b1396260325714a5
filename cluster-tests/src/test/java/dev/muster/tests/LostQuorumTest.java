// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Consistency;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.NodeStatus;
import dev.muster.client.Position;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.StateHashes;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A majority of the nodes, or all nodes, are killed at the same time. */
@ClusterTest
final class LostQuorumTest {
    @Tag("system")
    @Test
    void withoutAQuorumOnlyLocalReadsSucceed(TestCluster cluster) {
        MusterClient client = cluster.client(builder -> builder.requestTimeout(Duration.ofSeconds(2)));
        Workload writers = cluster.startWriters(client, 4).awaitMore(100);
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers = cluster.followers();
        followers.parallelStream().forEach(TestNode::kill);
        await("answers in flight arrive").pollDelay(Duration.ofMillis(500)).until(() -> true);

        int acknowledged = cluster.writeOutcomes().acknowledged();
        await().during(Duration.ofSeconds(4))
                .atMost(Duration.ofSeconds(60))
                .until(() -> cluster.writeOutcomes().acknowledged() == acknowledged);
        assertThat(cluster.writeOutcomes().refused() + cluster.writeOutcomes().unknown())
                .as("writes that ended without an acknowledgement")
                .isPositive();
        assertThat(leader.status().ready()).as("readiness without a quorum").isFalse();

        assertOnlyLocalReadsAreAnswered(cluster, leader);

        followers.forEach(TestNode::start);
        writers.awaitMore(100);
    }

    private static void assertOnlyLocalReadsAreAnswered(TestCluster cluster, TestNode last) {
        MusterClient client = cluster.clientOf(
                builder -> builder.endpoints(last.endpoint()).discovery(false).requestTimeout(Duration.ofSeconds(2)));
        MusterException refusal =
                catchThrowableOfType(MusterException.class, () -> client.lookup("load-1", Consistency.LINEARIZABLE));
        assertThat(refusal.reason()).isEqualTo(Reason.UNAVAILABLE);
        assertThat(client.lookup("load-1", Consistency.LOCAL).known()).isTrue();
    }

    @Test
    @ClusterTest(embedded = true, settings = "election.timeout=500ms")
    void followerWithoutAQuorumIsNotReadyAndReportsNoLeader(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        TestNode last = cluster.followers().get(0);
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node != last).toList();
        await().until(() -> last.status().leader().equals(leader.name()));
        others.parallelStream().forEach(TestNode::kill);

        await().atMost(Duration.ofSeconds(30))
                .until(() -> !last.status().ready() && last.status().leader().isEmpty());
    }

    @Test
    @Tag("system")
    void allNodesKilledAtOnceLoseNoAcknowledgedWrite(TestCluster cluster) {
        Workload writers = cluster.startWriters(4).awaitMore(300);
        cluster.nodes().parallelStream().forEach(TestNode::kill);
        cluster.nodes().forEach(TestNode::start);
        writers.awaitMore(50);
    }

    @Test
    @Tag("system")
    void idleNodesKilledAtOnceRecoverTheirEpochAndRevision(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(100);
        writers.stop();
        Position before = StateHashes.awaitEqual(cluster).position();
        long termBefore = cluster.term();

        cluster.nodes().parallelStream().forEach(TestNode::kill);
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();

        Position after = StateHashes.awaitEqual(cluster).position();
        assertThat(after.sameEpoch(before)).isTrue();
        assertThat(after.revision()).isGreaterThanOrEqualTo(before.revision());
        assertThat(cluster.nodes())
                .extracting(TestNode::status)
                .extracting(NodeStatus::term)
                .allMatch(term -> term > termBefore);
    }
}
