// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SeedRunnerTest {
    private final List<Long> reached = new ArrayList<>();

    @Test
    void reportsTheLowestSeedThatFails() {
        SeedRunner runner =
                SeedRunner.fixed("some.seed", seed -> assertThat(seed).isLessThan(27));
        assertThatThrownBy(() -> runner.parallel().run(50))
                .isInstanceOf(Verdict.class)
                .hasMessageContaining("-Dsome.seed=27:");
    }

    @Test
    void goesOnUntilAllIsReached() {
        SeedRunner.fixed("some.seed", reached::add).run(2, reached, List.of(3L));
        assertThat(reached).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void namesWhatNoSeedReaches() {
        assertThatThrownBy(() -> SeedRunner.fixed("some.seed", reached::add).run(2, reached, List.of(1L, -1L)))
                .hasMessageEndingWith("never occurred: [-1]");
    }
}
