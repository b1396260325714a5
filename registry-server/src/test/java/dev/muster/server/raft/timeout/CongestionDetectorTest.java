// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CongestionDetectorTest {
    private static final Duration MAX = Duration.ofSeconds(1);
    private static final long SLOW = Duration.ofMillis(520).toNanos();
    private static final long FAST = Duration.ofMillis(40).toNanos();

    private long nanos;
    private final ElectionTimeouts timeouts = new ElectionTimeouts(MAX.dividedBy(2), MAX, () -> nanos);
    private final CongestionDetector congestion = timeouts.congestion();

    @Test
    void slowHeartbeatsLengthenTheTimeoutsOnlyWhileTheyLast() {
        congestion.onHeartbeat(SLOW, SLOW, () -> SLOW);

        assertThat(timeoutAfter(CongestionDetector.LASTS.minusNanos(1))).hasSeconds(4);
        assertThat(timeoutAfter(MAX)).hasSeconds(2);
        assertThat(timeoutAfter(MAX)).isEqualTo(MAX);
    }

    @Test
    void anElectionKeepsTheLongerTimeoutsForABoundedTime() {
        congestion.onNotice();
        nanos += CongestionDetector.LASTS_WITHOUT_LEADER.toNanos() - 1;
        congestion.check(false);
        assertThat(timeouts.max()).hasSeconds(4);

        nanos += CongestionDetector.LASTS.toNanos();
        congestion.check(false);
        assertThat(timeouts.max()).hasSeconds(2);
    }

    @Test
    void aPauseAndASlowMinorityAreNoEvidence() {
        congestion.onHeartbeat(SLOW, FAST, () -> SLOW);
        congestion.onHeartbeat(FAST, SLOW, () -> SLOW);
        congestion.onHeartbeat(SLOW, SLOW, () -> FAST);
        congestion.onSlowRequest(FAST);

        assertThat(timeouts.areLonger()).isFalse();
    }

    @Test
    void aNodeTellsOnlyItsOwnEvidenceAndNotTooOften() {
        congestion.onNotice();
        assertThat(timeouts.areLonger()).isTrue();
        assertThat(congestion.check(true)).isFalse();

        congestion.onSlowRequest(SLOW);
        assertThat(congestion.check(true)).isTrue();
        congestion.onSlowRequest(SLOW);
        assertThat(congestion.check(true)).isFalse();
    }

    @Test
    void aFollowerWaitsForASlowLeaderForABoundedTime() {
        assertThat(timeouts.awaitsSlowLeader(SLOW)).isFalse();
        congestion.onNotice();

        assertThat(timeouts.awaitsSlowLeader(SLOW)).isTrue();
        assertThat(timeouts.awaitsSlowLeader(4 * MAX.toNanos())).isFalse();
    }

    private Duration timeoutAfter(Duration time) {
        nanos += time.toNanos();
        congestion.check(true);
        return timeouts.max();
    }
}
