// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.ClusterAdmin;
import dev.muster.client.MusterException;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.FaultyDisk;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transfers to a follower that cannot take over. An attempt of Ratis would pause writes for two election timeouts, here 4 s. */
@Tag("system")
@Tag("timed")
@ClusterTest(badDisks = true, settings = "election.timeout=1s")
final class LaggingSuccessorTest {
    private static final Duration MAX_GAP = Duration.ofSeconds(3);

    @Test
    void transferToAFollowerThatAnswersButLagsPausesNoWritesAndNamesTheCause(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        TestNode lagging = cluster.followers().get(0);
        long term = cluster.term();
        Workload writers = cluster.startWriters(cluster.clientOf(leader), 1).awaitMore(20);
        ClusterAdmin operator = cluster.clientOf(leader).cluster();
        FaultyDisk disk = FaultyDisk.of(lagging);
        disk.hangFsyncs();
        writers.awaitMore(20);
        long start = System.nanoTime();

        assertThatThrownBy(() -> operator.transferLeadership(lagging.name()))
                .isInstanceOf(MusterException.class)
                .hasMessageContainingAll(lagging + " is ", " log entries behind the leader");

        writers.awaitMore(1);
        assertThat(cluster.writeOutcomes().longestGapSince(start)).isLessThan(MAX_GAP);
        assertThat(leader.status().term()).isEqualTo(term);
        disk.repair();
        assertThat(operator.transferLeadership(lagging.name())).isEqualTo(lagging.name());
    }
}
