// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.RegistryEvent;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.SmallDisk;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Disks that become full, slowly or suddenly. */
@Tag("system")
@Tag("timed")
@ClusterTest(settings = {"disk.reserve=32MiB", "log.segment=64KiB"})
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class FullDiskTest {
    private static final Logger LOG = LoggerFactory.getLogger(FullDiskTest.class);
    private static final int LOG_IO = 74;
    private static final int SET_ASIDE = 79;
    private static final int DISK_MIB = 96;
    private static final int LOW_MIB = 24;
    private static final int EXHAUSTED_MIB = 6;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TTL = Duration.ofSeconds(5);

    @Test
    void leaderTransfersLeadershipBeforeItsDiskIsFullAndRestartsWhenThereIsSpace(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        try (SmallDisk disk = SmallDisk.of(node, DISK_MIB)) {
            Workload writers = startWritersWithLeader(node, cluster);
            long start = System.nanoTime();

            disk.fillExcept(LOW_MIB);
            cluster.awaitLeader(leader -> leader != node);
            writers.awaitMore(100);
            await("the node reports its disk")
                    .atMost(TIMEOUT)
                    .until(() -> reports(cluster).stream().anyMatch(report -> report.contains("disk.reserve")));

            disk.fillExcept(EXHAUSTED_MIB);
            assertOnlyThisNodeExits(node, writers);
            LOG.info(
                    "disk filled up: at most {} ms without an acknowledgement",
                    cluster.writeOutcomes().longestGapSince(start).toMillis());

            node.start();
            await("the node waits for free space")
                    .atMost(TIMEOUT.multipliedBy(3))
                    .until(() -> node.logText().contains("starts as soon as half of disk.reserve is free"));
            disk.empty();
            node.awaitReady();
            writers.awaitMore(100);
        }
    }

    @Test
    void suddenlyFullDiskStopsOnlyItsNode(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        try (SmallDisk disk = SmallDisk.of(node, DISK_MIB)) {
            Workload writers = startWritersWithLeader(node, cluster);
            long start = System.nanoTime();

            disk.fill();
            assertOnlyThisNodeExits(node, writers);
            LOG.info(
                    "disk full at once: at most {} ms without an acknowledgement",
                    cluster.writeOutcomes().longestGapSince(start).toMillis());

            disk.empty();
            node.start();
            // If the node wrote its vote when the disk became full, the vote is lost. The node then exits once more,
            // and joins with an empty folder at the next start.
            node.awaitReadyOrExit().ifPresent(exit -> {
                assertThat(exit.code()).isEqualTo(SET_ASIDE);
                node.restart();
            });
            writers.awaitMore(100);
        }
    }

    @Test
    void readsAndLeasesWorkWhileAllDisksAreNearlyFull(TestCluster cluster) {
        try (SmallDisk first = SmallDisk.of(cluster.node(1), DISK_MIB);
                SmallDisk second = SmallDisk.of(cluster.node(2), DISK_MIB);
                SmallDisk third = SmallDisk.of(cluster.node(3), DISK_MIB)) {
            MusterClient owner =
                    cluster.client(builder -> builder.sessionTtl(TTL).requestTimeout(Duration.ofSeconds(2)));
            owner.register(ServiceInstance.of("kept", "a").endpoint("grpc", "10.0.0.1", 8080));
            first.fillExcept(LOW_MIB);
            second.fillExcept(LOW_MIB);
            third.fillExcept(LOW_MIB);

            await("writes are refused, with the reason")
                    .atMost(TIMEOUT.multipliedBy(2))
                    .untilAsserted(() -> assertThat(refusal(owner)).hasMessageContaining("disk.reserve"));
            await("leases are renewed while writes are refused")
                    .during(TTL.multipliedBy(2))
                    .atMost(TTL.multipliedBy(3))
                    .until(() -> refusal(owner) != null
                            && owner.lookup("kept", Consistency.LINEARIZABLE)
                                            .instances()
                                            .size()
                                    == 1);

            first.empty();
            second.empty();
            third.empty();
            await("writes succeed again").atMost(TIMEOUT).until(() -> refusal(owner) == null);
        }
    }

    private static Workload startWritersWithLeader(TestNode leader, TestCluster cluster) {
        cluster.admin().transferLeadership(leader.name());
        return cluster.startWriters(4).awaitMore(100);
    }

    private static void assertOnlyThisNodeExits(TestNode node, Workload writers) {
        assertThat(node.awaitExit(TIMEOUT).code()).isEqualTo(LOG_IO);
        writers.awaitMore(100);
    }

    private static @Nullable MusterException refusal(MusterClient client) {
        try {
            client.write(Change.register(ServiceInstance.of("refused", "b").endpoint("grpc", "10.0.0.1", 8081)));
            return null;
        } catch (MusterException e) {
            return e;
        }
    }

    private static List<String> reports(TestCluster cluster) {
        return cluster.client()
                .events()
                .list(EventQuery.all().types(EventType.NODE_REPORT))
                .map(RegistryEvent::cause)
                .toList();
    }
}
