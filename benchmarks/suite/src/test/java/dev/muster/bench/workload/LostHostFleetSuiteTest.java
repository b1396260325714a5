// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.muster.bench.report.Figure;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LostHostFleetSuiteTest {
    @Test
    void slowestWriterIsComparedAndMedianWriterIsShown() {
        assertThat(LostHostFleetSuite.figures(List.of(300.0, 900.0, 100.0, 200.0))
                        .all())
                .containsExactly(entry(Figure.GAP_MILLIS, 900.0), entry(Figure.MEDIAN_GAP_MILLIS, 250.0));
    }
}
