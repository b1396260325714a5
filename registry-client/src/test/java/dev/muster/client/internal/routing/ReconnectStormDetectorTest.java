// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReconnectStormDetectorTest {
    private static final long OUTAGE = RoutingTimeouts.OUTAGE.toNanos();
    private final ReconnectStormDetector storm = new ReconnectStormDetector(new Random(1));

    @Test
    void changeOfTheLeaderOrOneSlowKeepAliveIsNoStorm() {
        storm.streamEnded(0);
        storm.streamAccepted(OUTAGE - 1);
        storm.keepAliveAnswered(RoutingTimeouts.SLOW_KEEP_ALIVE, OUTAGE);
        assertThat(storm.isRecovering()).isFalse();
    }

    @Test
    void sessionStaysForAWhileAfterAnOutageOfSeveralAttempts() {
        outage();
        assertStaysFrom(OUTAGE);
    }

    @Test
    void stayBeginsAgainWithASlowKeepAlive() {
        outage();
        long later = OUTAGE + RoutingTimeouts.MAX_STAY.toNanos();
        storm.keepAliveAnswered(RoutingTimeouts.SLOW_KEEP_ALIVE, later);
        assertStaysFrom(later);
    }

    @Test
    void quickKeepAlivesRestoreTheDetectionOfAHangingNodeBeforeTheStayEnds() {
        outage();
        for (int i = 0; i < ReconnectStormDetector.QUICK_KEEP_ALIVES; i++) {
            assertThat(storm.expectsSlowAnswers(OUTAGE)).isTrue();
            storm.keepAliveAnswered(Duration.ZERO, OUTAGE);
        }
        assertThat(storm.expectsSlowAnswers(OUTAGE)).isFalse();
        assertThat(storm.isRecovering()).isTrue();
        storm.keepAliveAnswered(RoutingTimeouts.SLOW_KEEP_ALIVE, OUTAGE);
        assertThat(storm.expectsSlowAnswers(OUTAGE)).isTrue();
    }

    private void outage() {
        storm.streamEnded(0);
        storm.streamEnded(OUTAGE / 2);
        storm.streamAccepted(OUTAGE);
    }

    private void assertStaysFrom(long start) {
        storm.keepAliveAnswered(Duration.ZERO, start + RoutingTimeouts.MIN_STAY.toNanos() - 1);
        assertThat(storm.isRecovering()).isTrue();
        storm.keepAliveAnswered(Duration.ZERO, start + RoutingTimeouts.MAX_STAY.toNanos());
        assertThat(storm.isRecovering()).isFalse();
    }
}
