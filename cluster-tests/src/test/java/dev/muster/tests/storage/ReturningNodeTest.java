// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Member;
import dev.muster.client.NodeStatus;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.LogFiles;
import dev.muster.testing.StateHashes;
import dev.muster.testing.SteadyWrites;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that return after an outage. The cluster purges its log after each snapshot. */
@ClusterTest(
        embedded = true,
        settings = {"snapshot.entries=100", "log.segment=64KiB", "log.keep-bytes=0"})
final class ReturningNodeTest {
    @Test
    @Tag("system")
    void killedFollowerRecoversFromASnapshotWhenTheLogIsPurged(TestCluster cluster) {
        SteadyWrites writes = cluster.startSteadyWrites(500).awaitMore(100);
        TestNode follower = cluster.followers().get(0);
        follower.kill();
        LogFiles followerLog = LogFiles.of(follower);
        writes.awaitMore(1_000);
        LogFiles.awaitPurged(cluster, followerLog.last() + 1);
        writes.stop();

        follower.restart();

        StateHashes.awaitEqual(cluster);
    }

    @Test
    @Tag("integration")
    void wipedNodeRejoinsAnIdleClusterWithANewStorageId(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(200);
        writers.stop();
        TestNode wiped = cluster.followers().get(0);
        NodeStatus before = wiped.status();
        wiped.kill();
        wiped.wipe();

        wiped.restart();

        assertThat(wiped.status().storageId()).isNotEmpty().isNotEqualTo(before.storageId());
        assertThat(wiped.status().clusterId()).isEqualTo(before.clusterId());
        StateHashes.awaitEqual(cluster);
        await("all nodes know the new storage id")
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(cluster.admin().members())
                        .hasSize(3)
                        .extracting(Member::storageId)
                        .contains(wiped.status().storageId())
                        .doesNotContain(before.storageId()));
    }

    @Tag("system")
    @Test
    void wipedNodeIsAFullMemberAgain(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(100);
        TestNode wiped = cluster.followers().get(0);
        wiped.kill();
        wiped.wipe();
        wiped.restart();
        writers.awaitMore(50);

        TestNode other = cluster.followers().stream()
                .filter(node -> node != wiped)
                .findFirst()
                .orElseThrow();
        other.kill();

        writers.awaitMore(100);
    }
}
