// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

final class FollowerReadinessTest {
    private long millis = 1_000_000;
    private TermIndex applied = TermIndex.valueOf(1, 526);
    private final FollowerReadiness readiness = new FollowerReadiness(
            () -> Duration.ofSeconds(2), () -> applied, () -> TimeUnit.MILLISECONDS.toNanos(millis));

    @Test
    void followerThatNeverHeardALeaderHasNotCaughtUp() {
        assertThat(readiness.notReadyReason()).contains("it has not heard from the leader yet");
    }

    @Test
    void followerHasCaughtUpWhenItHasAppliedTheCommitIndexOfTheLeader() {
        readiness.onAppendRequest(1, 3020);
        assertThat(readiness.notReadyReason()).contains("it is catching up: it has applied log entry 526 of 3020");
        apply(1, 3020);
        assertThat(readiness.notReadyReason()).isEmpty();
    }

    @Test
    void followerHasBeenReadyFromItsFirstRecentCommitIndexOn() {
        readiness.onAppendRequest(1, 3020);
        millis += 3_000;
        apply(1, 3020);
        readiness.onAppendRequest(1, 4000);
        assertThat(readiness.hasBeenReady()).as("with an outdated commit index").isFalse();

        apply(1, 4000);
        readiness.onAppendRequest(1, 4100);
        assertThat(readiness.hasBeenReady()).isTrue();

        millis += 7_000;
        assertThat(readiness.notReadyReason()).isPresent();
        assertThat(readiness.hasBeenReady()).isTrue();
    }

    /** After a restart of all nodes, the new leader does not know yet which entries of its log are committed. */
    @Test
    void commitIndexOfALeaderThatCommittedNothingInItsTermDoesNotCount() {
        readiness.onAppendRequest(2, 526);
        assertThat(readiness.notReadyReason()).contains("it waits for the first commit of the leader of term 2");
        apply(2, 3021);
        assertThat(readiness.notReadyReason()).isEmpty();
    }

    @Test
    void followerOfANewClusterWaitsForTheFirstCommit() {
        applied = TermIndex.valueOf(0, -1);
        readiness.onAppendRequest(1, -1);
        assertThat(readiness.notReadyReason()).contains("the leader has not committed an entry yet");
    }

    @Test
    void followerThatHearsNothingAnyMoreStopsToBeReady() {
        readiness.onAppendRequest(1, 526);
        millis += 2_000;
        assertThat(readiness.notReadyReason()).isEmpty();
        millis += 5_000;
        assertThat(readiness.notReadyReason()).contains("it has not heard from the leader for 7 s");
        readiness.onAppendRequest(1, 526);
        assertThat(readiness.notReadyReason()).isEmpty();
    }

    @Test
    void followerStaysReadyUnderSteadyWritesAlthoughTheLeaderIsAlwaysAhead() {
        for (long index = 526; index < 100_000; index += 1_000) {
            readiness.onAppendRequest(1, index + 1_000);
            apply(1, index);
            millis += 100;
            if (index > 2_000) {
                assertThat(readiness.notReadyReason()).isEmpty();
            }
        }
    }

    @Test
    void followerThatAppliesMoreSlowlyThanTheLeaderCommitsIsNotReadyInTheEnd() {
        readiness.onAppendRequest(1, 526);
        for (long index = 526; index < 10_000; index += 100) {
            readiness.onAppendRequest(1, 10 * index);
            apply(1, index);
            millis += 100;
        }
        assertThat(readiness.notReadyReason())
                .hasValueSatisfying(reason -> assertThat(reason).startsWith("it is catching up"));
    }

    private void apply(long term, long index) {
        applied = TermIndex.valueOf(term, index);
    }
}
