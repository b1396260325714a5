// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Seeds;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real clients and services under the faults that seeds choose. {@code -Dsimulation.seeds} changes the number of seeds. */
final class SeedsTest {
    private final long firstSeed = Seeds.of("simulation.seed");

    @Test
    @Tag("integration")
    void seedsPass() {
        run(40);
    }

    @Test
    @Tag("integration")
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void manySeedsPass() {
        run(500);
    }

    @Test
    @Tag("integration")
    void seedGivesTheSameTraceTwice() {
        for (long seed = firstSeed; seed < firstSeed + 2; seed++) {
            Run first = Run.of(seed, true);
            Run second = Run.of(seed, true);

            assertThat(first.virtualTime()).isGreaterThan(Duration.ofSeconds(60));
            assertThat(second.trace().lines())
                    .containsExactlyElementsOf(first.trace().lines());
            assertThat(Run.of(seed, false).trace().fingerprint())
                    .isEqualTo(first.trace().fingerprint());
        }
    }

    private void run(int seeds) {
        Series series = new Series(firstSeed);
        series.run(Integer.getInteger("simulation.seeds", seeds));
        series.requireAllKinds();
        System.out.println(series.summary());
    }
}
