// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.chaos;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.chaos.Nemesis;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short chaos runs with faults that close no connection. Each fault lasts until writes go on. */
@Tag("system")
@Tag("timed")
@ClusterTest(tls = ClusterTest.Tls.RANDOM, badNetwork = true, settings = "election.timeout=500ms")
final class SilentFaultsTest {
    @Test
    void writesGoOnBesideASilentHost(TestCluster cluster) throws IOException {
        run(cluster, Nemesis.SILENCE_LEADER, Nemesis.SILENCE_FOLLOWER);
    }

    @Test
    void writesGoOnBesideADeadConnection(TestCluster cluster) throws IOException {
        run(cluster, Nemesis.DEAD_ENTRY_CONNECTION, Nemesis.DEAD_CONNECTION);
    }

    @Test
    void writesGoOnBesideABlockedPort(TestCluster cluster) throws IOException {
        run(cluster, Nemesis.BLOCK_LEADER_PORT, Nemesis.BLOCK_FOLLOWER_PORT);
    }

    @Test
    void writesGoOnIfLargeEntriesOfTheLeaderAreLost(TestCluster cluster) throws IOException {
        run(cluster, Nemesis.LOSE_LARGE_ENTRIES);
    }

    private static void run(TestCluster cluster, Nemesis... faults) throws IOException {
        Chaos.run(cluster, List.of(faults), Duration.ZERO, Chaos.seed());
    }
}
