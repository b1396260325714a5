// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LagAwareTimerTest {
    private static final Duration DELAY = Duration.ofSeconds(3);

    private final ManualEventLoop loop = new ManualEventLoop();
    private final AtomicInteger runs = new AtomicInteger();
    private final EventLoop.Timer timer = LagAwareTimer.start(loop, DELAY, runs::incrementAndGet);

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void littleLagChangesNothing() {
        wakeLate(Duration.ofMillis(100));
        assertThat(runs).hasValue(1);
    }

    @Test
    void pauseAddsOnlyAMomentToItsOwnLength() {
        wakeLate(Duration.ofSeconds(1));
        assertThat(runs).hasValue(0);
        loop.advance(LagAwareTimer.GRACE);
        assertThat(runs).hasValue(1);
    }

    @Test
    void delayBeginsAgainIfTheLagLasts() {
        wakeLate(Duration.ofSeconds(1));
        wakeLate(Duration.ofSeconds(1));
        loop.advance(DELAY.minusMillis(1));
        assertThat(runs).hasValue(0);
        loop.advance(Duration.ofMillis(1));
        assertThat(runs).hasValue(1);
    }

    @Test
    void extendedTimerCanBeCancelled() {
        wakeLate(Duration.ofSeconds(1));
        loop.run(timer::cancel);
        loop.advance(Duration.ofMinutes(1));
        assertThat(runs).hasValue(0);
    }

    @Test
    void endlessLagDelaysTheTaskForALimitedNumberOfPassesHoweverLongTheyTake() {
        for (int i = 0; i < 2 + LagAwareTimer.MAX_EXTENSION.dividedBy(DELAY); i++) {
            assertThat(runs).hasValue(0);
            wakeLate(LagAwareTimer.MAX_EXTENSION);
        }
        assertThat(runs).hasValue(1);
    }

    private void wakeLate(Duration lag) {
        loop.skip(DELAY.plus(lag));
        loop.advance(Duration.ZERO);
    }
}
