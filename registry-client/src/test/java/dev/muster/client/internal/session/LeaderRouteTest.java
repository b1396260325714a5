// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.internal.loop.ManualEventLoop;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderRouteTest {
    private final ManualEventLoop loop = new ManualEventLoop();
    private final LeaderRoute route = new LeaderRoute(loop, new Random(1));

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void sessionMovesAtOnceAfterAChangeOfTheLeader() {
        route.streamEnded();
        loop.advance(LeaderRoute.OUTAGE.minusMillis(1));

        assertThat(route.redirects(true)).isTrue();
    }

    @Test
    void sessionStaysForAWhileAfterAnOutageOfSeveralAttempts() {
        for (int attempt = 0; attempt < 4; attempt++) {
            route.streamEnded();
            loop.advance(LeaderRoute.OUTAGE.dividedBy(4));
        }

        assertThat(route.redirects(true)).isFalse();
        assertStaysForAWhile();
    }

    @Test
    void stayBeginsAgainWithASlowKeepAlive() {
        route.streamEnded();
        loop.advance(LeaderRoute.OUTAGE);
        assertThat(route.redirects(true)).isFalse();
        loop.advance(LeaderRoute.MAX_STAY);

        route.keepAliveAnswered(LeaderRoute.SLOW_KEEP_ALIVE);

        assertStaysForAWhile();
    }

    @Test
    void quickKeepAlivesRestoreTheDetectionOfAHangingNodeBeforeTheStayEnds() {
        route.streamEnded();
        loop.advance(LeaderRoute.OUTAGE);
        route.redirects(true);

        for (int i = 0; i < LeaderRoute.QUICK_KEEP_ALIVES; i++) {
            assertThat(route.expectsSlowAnswers()).isTrue();
            route.keepAliveAnswered(Duration.ZERO);
        }

        assertThat(route.expectsSlowAnswers()).isFalse();
        assertThat(route.isRecovering()).isTrue();
        route.keepAliveAnswered(LeaderRoute.SLOW_KEEP_ALIVE);
        assertThat(route.expectsSlowAnswers()).isTrue();
    }

    @Test
    void slowKeepAliveAloneIsNoOutage() {
        route.keepAliveAnswered(LeaderRoute.SLOW_KEEP_ALIVE);

        assertThat(route.isRecovering()).isFalse();
    }

    private void assertStaysForAWhile() {
        loop.advance(LeaderRoute.MIN_STAY.minusMillis(1));
        route.keepAliveAnswered(Duration.ZERO);
        assertThat(route.isRecovering()).isTrue();
        loop.advance(LeaderRoute.MAX_STAY);
        route.keepAliveAnswered(Duration.ZERO);
        assertThat(route.isRecovering()).isFalse();
    }
}
