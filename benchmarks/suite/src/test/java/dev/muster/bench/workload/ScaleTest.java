// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScaleTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 20, 33, 100, 5_000})
    void measurementAtAFixedRateHasAThousandWrites(int rate) {
        assertThat(Scale.FULL.timeAt(rate).toSeconds() * rate).isGreaterThanOrEqualTo(1_000);
        assertThat(Scale.QUICK.timeAt(rate).toSeconds() * rate).isGreaterThanOrEqualTo(1_000);
    }

    @Test
    void estimateCountsADelayOnceForAllNodes() {
        NodeDelaySuite suite = new NodeDelaySuite();
        Duration ofOne = suite.lengthOf(List.of("delay of watches at the leader"), Scale.FULL);

        assertThat(suite.lengthOf(suite.workloads().subList(0, 3), Scale.FULL)).isEqualTo(ofOne);
        assertThat(suite.length(Scale.FULL)).isEqualTo(ofOne.plusSeconds(20 + 50));
    }

    @Test
    void higherWatchRateShortensOnlyTheMeasurementWithoutABurst() {
        NodeDelaySuite suite = new NodeDelaySuite();

        assertThat(suite.length(Scale.FULL.watchRate(100)))
                .isEqualTo(suite.length(Scale.FULL).minusSeconds(40));
    }
}
