// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.chaos;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.chaos.Nemesis;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster of five nodes. It tolerates the loss of two nodes, and a partition can leave each node with a majority. */
@ClusterTest(
        nodes = 5,
        tls = ClusterTest.Tls.RANDOM,
        badNetwork = true,
        badClocks = true,
        badDisks = true,
        settings = {"snapshot.entries=500", "log.segment=64KiB", "log.keep-bytes=64KiB", "election.timeout=500ms"})
final class FiveNodesTest {
    @Test
    @Tag("system")
    @Tag("timed")
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void someFaultsOfFiveNodesViolateNoGuarantee(TestCluster cluster) throws IOException {
        Chaos.run(
                cluster,
                List.of(Nemesis.RING, Nemesis.KILL_MAJORITY, Nemesis.ISOLATE_LEADER),
                Duration.ofSeconds(15),
                Chaos.seed());
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void allFaultsOfFiveNodesViolateNoGuarantee(TestCluster cluster) throws IOException {
        Chaos.runAll(cluster, Duration.ofMinutes(10));
    }
}
