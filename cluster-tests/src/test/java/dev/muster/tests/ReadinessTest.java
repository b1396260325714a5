// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.NodeStatus;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy.Direction;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The readiness that nodes report. Load balancers and rolling restarts rely on it. */
@ClusterTest(badNetwork = true)
final class ReadinessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Tag("long")
    @Test
    void followerWhoseRaftPortIsBlockedIsNotReadyUntilItHasCaughtUp(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(50);
        TestNode follower = cluster.followers().get(0);

        cluster.network().raftPort(follower).drop(Direction.REQUESTS);
        await("the node is not ready")
                .during(Duration.ofSeconds(3))
                .atMost(TIMEOUT)
                .until(() -> !follower.status().ready());
        writers.awaitMore(50);

        cluster.network().heal();
        follower.awaitReady();
    }

    @Test
    void restartedFollowerIsReadyOnlyAfterItHasAppliedAllCommittedEntries(TestCluster cluster) {
        Workload writers = cluster.startWriters(8).awaitMore(200);
        TestNode follower = cluster.followers().get(0);
        follower.kill();
        writers.awaitMore(500);
        long committed = cluster.awaitLeader().status().commitIndex();

        follower.start();
        NodeStatus first = await("the node is ready")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(
                        follower::findStatus,
                        status -> status.filter(NodeStatus::ready).isPresent())
                .orElseThrow();
        assertThat(first.appliedIndex()).isGreaterThanOrEqualTo(committed);
    }
}
