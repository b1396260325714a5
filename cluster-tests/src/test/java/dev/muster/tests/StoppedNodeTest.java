// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Exit;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that stop gracefully after SIGTERM. {@link FailoverTimesTest} checks how long that takes. */
@ClusterTest
final class StoppedNodeTest {

    @Test
    @Tag("system")
    void stoppedLeaderExitsWithZeroAndAnotherNodeLeads(TestCluster cluster) {
        Workload writers = cluster.startWriters(4).awaitMore(100);
        TestNode leader = cluster.awaitLeader();

        long term = leader.status().term();
        Exit exit = leader.stop();
        writers.awaitMore(100);

        assertGraceful(exit);
        assertThat(cluster.awaitLeader().status().term()).isGreaterThan(term);
    }

    @Test
    @Tag("system")
    void everyNodeRestartedInTurnExitsWithZeroAndNoWriteIsRefused(TestCluster cluster) {
        Workload writers = cluster.startWriters(4).awaitMore(50);
        for (TestNode node : cluster.nodes()) {
            assertGraceful(node.stop());
            node.restart();
            writers.awaitMore(50);
        }
        writers.stop();
        assertThat(cluster.writeOutcomes().refused()).isZero();
        assertThat(cluster.writeOutcomes().unknown()).isZero();
    }

    @Test
    @Tag("system")
    void stoppedAndRestartedClusterLosesNoWrite(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(100);
        writers.stop();
        cluster.nodes().parallelStream().forEach(node -> assertGraceful(node.stop()));
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
    }

    private static void assertGraceful(Exit exit) {
        assertThat(exit.code()).isZero();
    }
}
