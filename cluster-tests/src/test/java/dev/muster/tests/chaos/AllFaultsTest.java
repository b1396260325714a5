// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.chaos;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.chaos.Nemesis;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All types of faults in one run, followed by a check of all guarantees that a recorded history can show. */
@Tag("integration")
@Tag("timed")
@Timeout(value = 24, unit = TimeUnit.HOURS)
@ClusterTest(
        tls = ClusterTest.Tls.RANDOM,
        badNetwork = true,
        badClocks = true,
        badDisks = true,
        settings = {"snapshot.entries=500", "log.segment=64KiB", "log.keep-bytes=64KiB", "election.timeout=500ms"})
final class AllFaultsTest {
    @ParameterizedTest
    @MethodSource("failedRuns")
    void faultsOfAnEarlierFailedRunViolateNoGuarantee(Chaos.FailedRun run, TestCluster cluster) throws IOException {
        assumeThat(Nemesis.of(cluster)).as("faults that this host supports").containsAll(run.nemeses());
        Chaos.run(cluster, run.nemeses(), Duration.ZERO, run.seed());
    }

    @Test
    void allFaultsUnderLoadViolateNoGuarantee(TestCluster cluster) throws IOException {
        Chaos.runAll(cluster, Duration.ofSeconds(100));
    }

    static Stream<Chaos.FailedRun> failedRuns() {
        return Chaos.failedRuns();
    }
}
