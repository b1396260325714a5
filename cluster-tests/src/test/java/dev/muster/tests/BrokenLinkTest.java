// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.EventLog;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy.Direction;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that serve clients but have broken or lossy connections to each other. */
@ClusterTest(embedded = true, badNetwork = true)
@Tag("system")
final class BrokenLinkTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @Test
    void blockedRaftPortIsReportedByTheOtherNodesAndByTheStatus(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        TestNode follower = cluster.followers().get(0);
        String port = follower + " at 127.0.0.2:" + (follower.port() + 1) + " (Raft)";

        cluster.network().raftPort(follower).drop(Direction.REQUESTS);
        awaitReport(cluster, leader, "LINK_DOWN: " + leader + " has not reached " + port);
        // The follower stops serving by a timer of its own.
        await().atMost(TIMEOUT).untilAsserted(() -> {
            InProcessCli.Result status = InProcessCli.run(Map.of(), "status", "--endpoints", leader.endpoint());
            assertThat(status.exitCode()).isEqualTo(5);
            assertThat(status.err())
                    .contains("2 of 3 members serve: the cluster tolerates no further failure")
                    .contains("not healthy: " + leader + " cannot reach " + port);
        });

        cluster.network().heal();
        awaitReport(cluster, leader, "LINK_DOWN is over: " + leader + " reaches " + port + " again");
        await("the cluster is healthy")
                .atMost(TIMEOUT)
                .until(() -> InProcessCli.run(Map.of(), "status", "--endpoints", leader.endpoint())
                                .exitCode()
                        == 0);
    }

    @Test
    void initialNodesThatCannotReachEachOtherLogThePort(TestCluster cluster) {
        TestNode one = cluster.node(1);
        TestNode other = cluster.node(2);
        cluster.destroy();
        int before = one.logText().length();

        cluster.nodes().forEach(node -> cluster.network().raftPort(node).drop(Direction.REQUESTS));
        cluster.nodes().forEach(TestNode::start);
        String report = "LINK_DOWN: " + one + " has not reached " + other + " at 127.0.0.2:" + (other.port() + 1);
        await("the log names the port")
                .atMost(TIMEOUT)
                .until(() -> one.logText().substring(before).contains(report));

        cluster.network().heal();
        cluster.awaitReady();
    }

    @Test
    void lostPacketsAreReportedUntilNoneAreLost(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();

        cluster.network().losePackets();
        awaitReport(cluster, leader, "LINK_LOSSY: many answers to " + leader + " from ");

        cluster.network().heal();
        awaitReport(cluster, leader, "LINK_LOSSY is over: answers to " + leader + " from ");
    }

    private static void awaitReport(TestCluster cluster, TestNode node, String prefix) {
        EventLog events = cluster.client().events();
        await(node + " reports: " + prefix)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> events.list(EventQuery.all().types(EventType.NODE_REPORT))
                        .anyMatch(event -> event.actor().equals(node.name())
                                && event.cause().startsWith(prefix)));
    }
}
