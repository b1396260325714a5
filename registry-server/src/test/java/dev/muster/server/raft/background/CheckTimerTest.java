// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.background;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.muster.server.task.FakeEventLoop;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CheckTimerTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final FakeEventLoop loop = new FakeEventLoop();
    private boolean isPending;
    private int checks;
    private final CheckTimer timer = new CheckTimer(
            Duration.ofMillis(250),
            (delay, task) -> loop.schedule(
                    Duration.ofMillis(delay), () -> assertThatCode(task::run).doesNotThrowAnyException()),
            loop::nanos,
            () -> {
                checks++;
                return isPending;
            });

    @BeforeEach
    void start() {
        timer.start();
        loop.advance(SECOND);
    }

    @Test
    void anIdleNodeChecksOnceForEachHeartbeat() {
        assertThat(checksIn(SECOND)).isEqualTo(4);
    }

    @Test
    void manyRequestsCauseOneEarlyCheck() {
        timer.checkSoon();
        timer.checkSoon();

        assertThat(checksIn(Duration.ofMillis(CheckTimer.SOON_MILLIS))).isOne();
        assertThat(checksIn(SECOND)).isEqualTo(4);
    }

    @Test
    void checksAreFrequentWhileSomethingIsPending() {
        isPending = true;
        timer.checkSoon();
        assertThat(checksIn(SECOND)).isBetween(20, 24);

        isPending = false;
        assertThat(checksIn(SECOND)).isEqualTo(5);
    }

    @Test
    void checksAreFrequentForSomeTimeAfterAPause() {
        loop.stall(Duration.ofMillis(500));
        assertThat(checksIn(CheckTimer.AFTER_PAUSE)).isGreaterThan(200);
        assertThat(checksIn(SECOND)).isEqualTo(4);
    }

    private int checksIn(Duration time) {
        checks = 0;
        loop.advance(time);
        return checks;
    }
}
