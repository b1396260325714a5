// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WarmUpTest {
    private static final Shares COMPILING = new Shares(40, 40);
    private static final Shares SETTLED = new Shares(4.9, 4.9);

    private final List<String> runs = new ArrayList<>();

    private record Shares(double servers, double client) {}

    /** The last shares also apply to all later windows. */
    private WarmUp warmUp(int maximumSeconds, Shares... windows) {
        return new WarmUp(Duration.ofSeconds(maximumSeconds), (load, time) -> {
            Shares shares = windows[Math.min(runs.size(), windows.length - 1)];
            load.run(time);
            return new WarmUp.Window(time, shares.servers(), shares.client());
        });
    }

    private WarmUp.Load load(String name) {
        return time -> runs.add(name + " " + time.toSeconds());
    }

    @Test
    void endsWhenServersAndLoadGeneratorHaveBothSettled() throws InterruptedException {
        WarmUp warmUp = warmUp(60, new Shares(5, 0), new Shares(0, 5), SETTLED);

        warmUp.settle(load("own"));

        assertThat(runs).containsExactly("own 5", "own 5", "own 5");
        assertThat(warmUp.addTo(new Figures()).all()).containsEntry(Figure.WARM_UP_SECONDS, 15.0);
    }

    @Test
    void endsAtTheMaximum() throws InterruptedException {
        warmUp(12, COMPILING).settle(load("own"));

        assertThat(runs).containsExactly("own 5", "own 5", "own 2");
    }

    @Test
    void runsNoLoadWithoutTime() throws InterruptedException {
        warmUp(0, COMPILING).settleBoth(load("high"), load("low"));

        assertThat(runs).isEmpty();
    }

    @Test
    void highLoadGetsAtMostHalfOfTheTime() throws InterruptedException {
        warmUp(14, COMPILING).settleBoth(load("high"), load("low"));

        assertThat(runs).containsExactly("high 5", "high 2", "low 5", "low 2");
    }

    @Test
    void lowLoadGetsTheTimeThatTheHighLoadHasLeft() throws InterruptedException {
        warmUp(20, SETTLED, COMPILING).settleBoth(load("high"), load("low"));

        assertThat(runs).containsExactly("high 5", "low 5", "low 5", "low 5");
    }
}
