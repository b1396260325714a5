// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.NodeRole;
import dev.muster.support.Exit;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.QuietMachine;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Timed;
import dev.muster.testing.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How long it takes to replace a leader that is killed, stopped or isolated. */
@ClusterTest
final class FailoverTimesTest {
    private static final Logger LOG = LoggerFactory.getLogger(FailoverTimesTest.class);
    private static final Duration MAX_MEDIAN_FAILOVER = Duration.ofMillis(1_300);
    private static final Duration MAX_FAILOVER = Duration.ofSeconds(2);
    private static final Duration MAX_STOP_TIME = Duration.ofSeconds(2);
    private static final Duration MAX_STEP_DOWN_TIME = Duration.ofSeconds(2);

    /** The shortest ttl with which a lock has to survive a failover. */
    private static final Duration LOCK_TTL = Duration.ofSeconds(5);

    @Test
    @Tag("integration")
    @Timed
    void killedLeaderIsReplacedWithinTwoSecondsAndALockSurvives(TestCluster cluster) {
        assertFailovers(cluster, 3);
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @ExtendWith(QuietMachine.class)
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void eachOfTwentyKilledLeadersIsReplacedWithinTwoSeconds(TestCluster cluster) {
        assertFailovers(cluster, 20);
    }

    @Test
    @Tag("system")
    @Timed
    void stoppedLeaderAndFollowerExitWithinTwoSecondsAndWritesContinue(TestCluster cluster) {
        Workload writers = cluster.startWriters(4).awaitMore(100);

        assertStopsInTime(cluster, cluster.awaitLeader(), writers);
        assertStopsInTime(cluster, cluster.followers().get(0), writers);
    }

    @Test
    @Tag("system")
    @Timed
    void leaderIsolatedUnderSteadyWritesStepsDownWithinTwoSeconds(TestCluster cluster) {
        cluster.startSteadyWrites(200).awaitMore(200);

        assertStepsDownInTime(cluster);
    }

    @Test
    @Tag("system")
    @Timed
    void idleIsolatedLeaderStepsDownWithinTwoSeconds(TestCluster cluster) {
        assertStepsDownInTime(cluster);
    }

    private static void assertFailovers(TestCluster cluster, int kills) {
        Workload writers = cluster.startWriters(4);
        MusterLock lock = cluster.client().lock(LockRequest.of("failovers").ttl(LOCK_TTL));
        List<Duration> gaps = new ArrayList<>();
        for (int kill = 0; kill < kills; kill++) {
            writers.awaitMore(100);
            TestNode leader = cluster.awaitLeader();
            long killed = System.nanoTime();
            leader.kill();
            writers.awaitMore(100);
            gaps.add(cluster.writeOutcomes().longestGapSince(killed));
            leader.restart();
        }
        Collections.sort(gaps);
        LOG.info(
                "{} leaders killed, ms without writes: {}",
                kills,
                gaps.stream().map(Duration::toMillis).toList());

        assertThat(gaps).allSatisfy(gap -> assertThat(gap).isLessThan(MAX_FAILOVER));
        assertThat(gaps.get(kills / 2)).as("median of %s", gaps).isLessThan(MAX_MEDIAN_FAILOVER);
        assertThat(lock.isHeld()).as("the lock is still held").isTrue();
        lock.close();
    }

    private static void assertStopsInTime(TestCluster cluster, TestNode node, Workload writers) {
        long stopped = System.nanoTime();
        Exit exit = node.stop();
        writers.awaitMore(100);
        Duration gap = cluster.writeOutcomes().longestGapSince(stopped);
        LOG.info("{} stopped in {} ms, {} ms without writes", node, exit.took().toMillis(), gap.toMillis());

        assertThat(exit.code()).isZero();
        assertThat(exit.took()).as("time to stop").isLessThan(MAX_STOP_TIME);
        assertThat(gap).as("time without writes").isLessThan(MAX_FAILOVER);
        node.restart();
    }

    /** Requires another role: a node that is only not ready, or does not answer, may still be the leader. */
    private static void assertStepsDownInTime(TestCluster cluster) {
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers = cluster.followers();

        followers.forEach(TestNode::pause);

        await("the isolated leader steps down")
                .atMost(MAX_STEP_DOWN_TIME)
                .until(() -> leader.findStatus()
                        .filter(status -> status.role() != NodeRole.LEADER)
                        .isPresent());
        followers.forEach(TestNode::resume);
    }
}
