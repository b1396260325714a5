// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.FaultyDisk;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disks that fail, are slow, or lose non-durable data at a power loss. The log segments are small, so that nodes
 * create, close and rename files frequently.
 */
@Tag("system")
@Tag("timed")
@ClusterTest(
        badDisks = true,
        settings = {"log.segment=64KiB", "snapshot.entries=500"})
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class FaultyDiskTest {
    private static final Logger LOG = LoggerFactory.getLogger(FaultyDiskTest.class);
    private static final int LOG_IO = 74;
    private static final String LOG_FILES = "/log_";
    private static final int WRITERS = 4;
    private static final int FEW_WRITES = 20;
    private static final int MANY_WRITES = 200;

    /** The number of power losses. A single one may happen at a moment when all data is durable. */
    private static final int POWER_LOSSES = 3;

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LONG_DELAY = Duration.ofMillis(300);

    /** A delay that makes it likely that a node has non-durable data. */
    private static final Duration SHORT_DELAY = Duration.ofMillis(100);

    @Test
    void leaderExitsAfterAFailedFsyncAndRecovers(TestCluster cluster) {
        TestNode node = cluster.node(1);
        Workload writers = startWritersWithLeader(node, cluster);
        assertExitsAfterAFailedFsync(node, writers, cluster, "leader");
    }

    @Test
    void followerExitsAfterAFailedFsyncAndRecovers(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        Workload writers = cluster.startWriters(WRITERS).awaitMore(MANY_WRITES);
        assertExitsAfterAFailedFsync(node, writers, cluster, "follower");
    }

    @Test
    void leaderExitsWhenItsDiskRefusesWritesAndRecovers(TestCluster cluster) {
        TestNode node = cluster.node(1);
        FaultyDisk disk = FaultyDisk.of(node);
        Workload writers = startWritersWithLeader(node, cluster);
        disk.failWrites();
        assertExitsAndRecovers(node, writers, cluster, "writes of the leader fail");
        long before = disk.repair().writesRefused();
        assertThat(before).isPositive();

        cluster.admin().transferLeadership(node.name());
        writers.awaitMore(FEW_WRITES);
        disk.fill();
        assertExitsAndRecovers(node, writers, cluster, "the disk of the leader is full");
        assertThat(disk.repair().writesRefused()).isGreaterThan(before);
    }

    @Test
    void leaderWithASlowDiskTransfersLeadership(TestCluster cluster) {
        TestNode node = cluster.node(1);
        Workload writers = startWritersWithLeader(node, cluster);
        measureWithSlowDisk(node, writers, FEW_WRITES, cluster, "leader");
        FaultyDisk.of(node).delayFsyncs(LONG_DELAY);
        cluster.awaitLeader(leader -> leader != node);
        long fast = System.nanoTime();
        writers.awaitMore(MANY_WRITES);
        Duration median = cluster.writeOutcomes().medianSince(fast);
        LOG.info(
                "slow disk of the leader, after the leadership transfer: median write latency {} us",
                median.toNanos() / 1_000);
        assertThat(median).isLessThan(LONG_DELAY.dividedBy(2));
    }

    @Test
    void slowDiskOfAFollowerDoesNotDelayWrites(TestCluster cluster) {
        TestNode node = cluster.followers().get(0);
        Workload writers = cluster.startWriters(WRITERS).awaitMore(MANY_WRITES);
        assertThat(measureWithSlowDisk(node, writers, MANY_WRITES, cluster, "follower"))
                .isLessThan(LONG_DELAY.dividedBy(2));
    }

    @Test
    void powerLossOfTheLeaderLosesNoAcknowledgedWrite(TestCluster cluster) {
        Workload writers = startWritersWithLeader(cluster.node(1), cluster);
        long start = System.nanoTime();
        losePower(List.of(cluster.node(1)), writers, cluster);
        LOG.info("power loss of the leader: {}", gapSince(start, cluster));
    }

    @Test
    void powerLossOfAllNodesLosesNoAcknowledgedWrite(TestCluster cluster) {
        Workload writers = cluster.startWriters(WRITERS).awaitMore(FEW_WRITES);
        long lost = 0;
        for (int i = 0; i < POWER_LOSSES; i++) {
            lost += losePower(cluster.nodes(), writers, cluster);
        }
        assertThat(lost).as("lost bytes of logs").isPositive();
    }

    /** A new process treats all entries in its log as durable, so it must first make them durable. */
    @Test
    void logsOfKilledProcessesSurviveAPowerLossOfAllNodes(TestCluster cluster) {
        Workload writers = cluster.startWriters(WRITERS).awaitMore(FEW_WRITES);
        List<FaultyDisk> disks = cluster.nodes().stream().map(FaultyDisk::of).toList();
        disks.forEach(disk -> disk.delayFsyncs(SHORT_DELAY));
        writers.awaitMore(FEW_WRITES);
        cluster.nodes().parallelStream().forEach(TestNode::kill);
        disks.forEach(FaultyDisk::repair);
        cluster.nodes().forEach(TestNode::start);
        cluster.awaitReady();
        losePower(cluster.nodes(), writers.awaitMore(FEW_WRITES), cluster);
    }

    private static void assertExitsAfterAFailedFsync(
            TestNode node, Workload writers, TestCluster cluster, String role) {
        FaultyDisk disk = FaultyDisk.of(node);
        long before = disk.repair().fsyncsRefused();
        disk.failOneFsync(LOG_FILES);
        assertExitsAndRecovers(node, writers, cluster, "one fsync of the " + role + " fails");
        assertThat(disk.repair().fsyncsRefused() - before).isOne();
    }

    /** The node exits while the other nodes serve, and recovers after its disk is repaired. */
    private static void assertExitsAndRecovers(TestNode node, Workload writers, TestCluster cluster, String fault) {
        long start = System.nanoTime();
        assertThat(node.awaitExit(EXIT_TIMEOUT).code()).isEqualTo(LOG_IO);
        writers.awaitMore(MANY_WRITES);
        LOG.info("{}: {}", fault, gapSince(start, cluster));
        FaultyDisk.of(node).repair();
        node.restart();
        writers.awaitMore(FEW_WRITES);
    }

    /** Returns the median latency of writes while the disk of the node is slow. */
    private static Duration measureWithSlowDisk(
            TestNode node, Workload writers, int writes, TestCluster cluster, String role) {
        FaultyDisk disk = FaultyDisk.of(node);
        long delayed = disk.repair().fsyncsDelayed();
        long healthy = System.nanoTime();
        writers.awaitMore(MANY_WRITES);
        Duration before = cluster.writeOutcomes().medianSince(healthy);
        long slow = System.nanoTime();
        disk.delayFsyncs(LONG_DELAY);
        writers.awaitMore(writes);
        Duration during = cluster.writeOutcomes().medianSince(slow);
        String gap = gapSince(slow, cluster);
        delayed = disk.repair().fsyncsDelayed() - delayed;
        LOG.info(
                "slow disk of the {}: median write latency {} us before and {} us during the fault, {}, {} fsyncs delayed",
                role,
                TimeUnit.NANOSECONDS.toMicros(before.toNanos()),
                TimeUnit.NANOSECONDS.toMicros(during.toNanos()),
                gap,
                delayed);
        assertThat(delayed).isPositive();
        return during;
    }

    /**
     * Cuts the power of the nodes at a moment when they probably have non-durable data, and restarts them. Returns the
     * number of bytes that the logs have lost.
     */
    private static long losePower(List<TestNode> nodes, Workload writers, TestCluster cluster) {
        List<FaultyDisk> disks = nodes.stream().map(FaultyDisk::of).toList();
        long before = logBytesLost(disks);
        disks.forEach(disk -> disk.delayFsyncs(SHORT_DELAY));
        writers.awaitMore(FEW_WRITES);
        disks.forEach(FaultyDisk::losePower);
        nodes.parallelStream().forEach(TestNode::kill);
        disks.forEach(FaultyDisk::repair);
        nodes.forEach(TestNode::start);
        long lost = logBytesLost(disks) - before;
        LOG.info("power loss of {}: {} bytes of logs were lost", nodes, lost);
        cluster.awaitReady();
        writers.awaitMore(FEW_WRITES);
        return lost;
    }

    private static long logBytesLost(List<FaultyDisk> disks) {
        return disks.stream().mapToLong(disk -> disk.bytesLost(LOG_FILES)).sum();
    }

    private static Workload startWritersWithLeader(TestNode leader, TestCluster cluster) {
        FaultyDisk.of(leader);
        Workload writers = cluster.startWriters(WRITERS).awaitMore(FEW_WRITES);
        cluster.admin().transferLeadership(leader.name());
        return writers.awaitMore(MANY_WRITES);
    }

    private static String gapSince(long nanos, TestCluster cluster) {
        return "at most " + cluster.writeOutcomes().longestGapSince(nanos).toMillis()
                + " ms without an acknowledgement";
    }
}
