// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.RegistryEvent;
import dev.muster.reserved.StepDownReport;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.FaultyDisk;
import dev.muster.testing.SmallDisk;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The real detectors, the pings and Ratis around the leadership policy, whose pairs of faults are tested in virtual time. */
@Tag("system")
@Tag("timed")
@ClusterTest(badDisks = true, settings = "disk.reserve=32MiB")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class UnfitLeaderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HANG = Duration.ofSeconds(15);

    @Test
    void neitherASlowDiskNorAShutdownHandsTheLeadershipToANodeWithoutSpace(TestCluster cluster) {
        TestNode slow = cluster.node(2);
        TestNode full = cluster.node(1);
        TestNode healthy = cluster.node(3);
        FaultyDisk slowDisk = FaultyDisk.of(slow);
        try (SmallDisk small = SmallDisk.of(full, 96)) {
            cluster.admin().transferLeadership(slow.name());
            Workload writers = cluster.startWriters(2).awaitMore(20);
            long term = cluster.term();
            small.fillExcept(24);
            await().atMost(TIMEOUT).until(() -> reports(cluster).anyMatch(text -> text.contains("disk.reserve")));

            slowDisk.delayFsyncs(Duration.ofMillis(300));
            assertThat(cluster.awaitLeader(leader -> leader != slow)).isSameAs(healthy);
            writers.awaitMore(100);
            awaitReason(cluster, term, "slow disk");

            slowDisk.repair();
            assertThat(InProcessCli.run(Map.of("MUSTER_ENDPOINTS", healthy.endpoint()), "status")
                            .err())
                    .contains("warning: " + full.name() + ": it is not fit to lead", "disk.reserve");
            healthy.stop();
            assertThat(cluster.awaitLeader()).isSameAs(slow);
            awaitReason(cluster, term + 1, "shutdown");
            healthy.start();
            small.empty();
            cluster.awaitReady();
        }
    }

    /** The threads that write to the disk hang, so the leader has to learn the fitness of the others on another one. */
    @Test
    void leaderWithAHangingDiskHandsOver(TestCluster cluster) {
        TestNode hanging = cluster.node(2);
        FaultyDisk disk = FaultyDisk.of(hanging);
        cluster.admin().transferLeadership(hanging.name());
        Workload writers = cluster.startWriters(2).awaitMore(20);
        long term = cluster.term();

        disk.delayFsyncs(HANG);
        await().atMost(HANG.minusSeconds(2))
                .until(() -> cluster.node(1).status().term() > term);
        disk.repair();

        writers.awaitMore(20);
        awaitReason(cluster, term, "failed self-check");
    }

    private static void awaitReason(TestCluster cluster, long term, String reason) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(reports(cluster)
                                .flatMap(text -> StepDownReport.parse(text).stream())
                                .filter(report -> report.term() == term))
                        .extracting(StepDownReport::reason)
                        .containsExactly(reason));
    }

    private static Stream<String> reports(TestCluster cluster) {
        return cluster.client()
                .events()
                .list(EventQuery.all().types(EventType.NODE_REPORT))
                .map(RegistryEvent::cause);
    }
}
