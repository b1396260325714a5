// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.chaos;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.chaos.Nemesis;
import dev.muster.testing.chaos.OperatorAction;
import dev.muster.testing.chaos.Schedule;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each action of an operator, during a fault of a process. A short run of {@link AllFaultsTest} draws only some of them. */
@Tag("system")
@Tag("timed")
@ClusterTest(tls = ClusterTest.Tls.RANDOM, badNetwork = true, settings = "election.timeout=500ms")
final class OperatorActionsTest {
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void actionsDuringFaultsViolateNoGuarantee(TestCluster cluster) throws IOException {
        List<Nemesis> faults = List.of(Nemesis.KILL_FOLLOWER, Nemesis.PAUSE_FOLLOWER, Nemesis.SLOW_FOLLOWER);

        Chaos.run(cluster, new Schedule(faults, List.of(OperatorAction.values()), false));
    }
}
