// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class OnDemandTimerTest {
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final FakeEventLoop loop = new FakeEventLoop();
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final OnDemandTimer timer = new OnDemandTimer(loop, PERIOD, this::doNext, () -> !work.isEmpty());
    private int runs;

    @Test
    void runsOncePerPeriodUntilTheWorkIsDoneAndAgainForNewWork() {
        add(() -> {});
        add(() -> add(() -> {}));

        loop.advance(PERIOD);
        assertThat(runs).isEqualTo(1);
        loop.advance(PERIOD.multipliedBy(10));
        assertThat(runs).isEqualTo(3);

        add(() -> {});
        loop.advance(PERIOD.multipliedBy(10));
        assertThat(runs).isEqualTo(4);
    }

    @Test
    void runThatThrowsIsFollowedByAnother() {
        add(() -> {
            throw new IllegalStateException("planted");
        });

        loop.advance(PERIOD.multipliedBy(10));

        assertThat(loop.failures()).hasSize(1);
        assertThat(runs).isEqualTo(2);
    }

    private void add(Runnable next) {
        work.add(next);
        timer.start();
    }

    private void doNext() {
        runs++;
        if (!work.isEmpty()) {
            work.remove().run();
        }
    }
}
