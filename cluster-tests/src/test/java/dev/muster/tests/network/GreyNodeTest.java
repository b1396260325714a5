// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.NodeRole;
import dev.muster.client.RegistryEvent;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy.Direction;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that run, accept connections and receive heartbeats, but do not answer any request (gray failures). */
@ClusterTest(embedded = true, badNetwork = true)
@Tag("system")
final class GreyNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The sequence number of the first event of this test. Earlier events are from other tests on the same cluster. */
    private long firstEvent;

    @BeforeEach
    void skipOlderEvents(TestCluster cluster) {
        firstEvent = cluster.client()
                        .events()
                        .list(EventQuery.all().newestFirst(true))
                        .findFirst()
                        .orElseThrow()
                        .sequence()
                + 1;
    }

    @Test
    void leaderThatAnswersNoRequestTransfersLeadershipAndRecovers(TestCluster cluster) {
        Workload writers = cluster.startWriters(
                        cluster.clientOf(
                                builder -> builder.endpoints(cluster.network().endpoints())),
                        2)
                .awaitMore(50);
        TestNode leader = cluster.awaitLeader();

        cluster.network().clientPort(leader).drop(Direction.REPLIES);
        await("another node leads")
                .atMost(TIMEOUT)
                .until(() -> cluster.nodes().stream()
                        .anyMatch(node -> node != leader
                                && node.findStatus()
                                        .filter(status -> status.role() == NodeRole.LEADER)
                                        .isPresent()));
        assertThat(leader.isUp()).isTrue();
        // The followers notice the fault before the node itself does.
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(leader.status().grey()).startsWith("this node has not answered at 127.0.0.2:"));
        assertThat(cluster.network().clientPort(leader).droppedBytes(Direction.REPLIES))
                .isPositive();
        writers.awaitMore(50);

        cluster.network().heal();
        await("the node is healthy")
                .atMost(TIMEOUT)
                .until(() -> leader.status().grey().isEmpty());
        awaitReport(cluster, leader, "HOST_GREY: this node has not answered at ");
        awaitReport(cluster, leader, "HOST_GREY is over");
    }

    @Test
    void leaderThatServesClientsStaysAlthoughItsOwnCheckGetsNoAnswer(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        long term = cluster.term();
        cluster.startSteadyWrites(cluster.clientOf(leader), 20);

        cluster.network().clientPort(leader).drop(Direction.REPLIES);

        await().during(Duration.ofSeconds(8))
                .atMost(TIMEOUT)
                .until(() -> leader.status().grey().isEmpty());
        assertThat(cluster.term()).isEqualTo(term);
    }

    @Test
    void leaderReportsAFollowerThatAnswersNoRequest(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        TestNode follower = cluster.followers().get(0);

        cluster.network().clientPort(follower).drop(Direction.REPLIES);
        awaitReport(cluster, leader, "HOST_GREY: node " + follower + " has not answered at ");
        awaitReport(cluster, follower, "HOST_GREY: this node has not answered at ");
        assertThat(cluster.awaitLeader()).isSameAs(leader);

        cluster.network().heal();
        awaitReport(cluster, leader, "HOST_GREY is over: node " + follower + " answers again");
        await("the node is healthy")
                .atMost(TIMEOUT)
                .until(() -> follower.status().grey().isEmpty());
    }

    private void awaitReport(TestCluster cluster, TestNode node, String prefix) {
        await(node + " reports: " + prefix)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> reports(cluster).stream()
                        .anyMatch(event -> event.actor().equals(node.name())
                                && event.cause().startsWith(prefix)));
    }

    /** Reads at the leader. This client bypasses the faulty network, and a follower that served it would be healthy. */
    private List<RegistryEvent> reports(TestCluster cluster) {
        return cluster.clientOf(cluster.awaitLeader())
                .events()
                .list(EventQuery.all().types(EventType.NODE_REPORT).fromSequence(firstEvent))
                .toList();
    }
}
