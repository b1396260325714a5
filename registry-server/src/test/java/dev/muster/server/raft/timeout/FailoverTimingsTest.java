// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FailoverTimingsTest {
    private long millis = 1_000_000;
    private final FailoverTimings timings = new FailoverTimings(() -> TimeUnit.MILLISECONDS.toNanos(millis));

    @Test
    void silenceRunsFromTheLastContactAndTheElectionFromItsBegin() {
        timings.onLeaderContact();
        millis += 300;
        timings.onVoteRequested();
        millis += 100;
        timings.onVoteRequested();
        millis += 20;

        assertThat(timings.silenceMillis()).isEqualTo(420);
        assertThat(timings.electionMillis()).isEqualTo(120);
    }

    @Test
    void anElectionInVainIsForgottenWhenALeaderIsHeard() {
        timings.onVoteRequested();
        millis += 100;
        timings.onLeaderContact();
        millis += 5;

        assertThat(timings.electionMillis()).isZero();
        assertThat(timings.silenceMillis()).isEqualTo(5);
    }

    @Test
    void nothingIsKnownBeforeAnythingHappenedAndAfterThisNodeLed() {
        assertThat(timings.silenceMillis()).isZero();
        timings.onLeaderContact();
        timings.onVoteRequested();
        millis += 10;
        timings.reset();

        assertThat(timings.silenceMillis()).isZero();
        assertThat(timings.electionMillis()).isZero();
    }
}
