// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class AppendBackoffTest {
    private int stalls;
    private final AppendBackoff backoff = new AppendBackoff(() -> stalls++);

    @Test
    void searchForTheLastCommonEntryIsNotDelayed() {
        assertThat(delaysInMillis(-1, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0)).containsOnly(0L);
        assertThat(stalls).isZero();
    }

    @Test
    void entriesThatTheFollowerHasCommittedAreSkippedWithoutDelay() {
        assertThat(backoff.onRejected(5, 10)).isZero();
        assertThat(backoff.onRejected(11, 20)).isZero();
    }

    @Test
    void followerThatAlternatesBetweenTwoRejectionsIsDelayedAndReportedOnce() {
        assertThat(delaysInMillis(0, 0, 1, 0, 1, 0, 1, 0, 1, 0, 1))
                .containsExactly(0L, 25L, 50L, 100L, 200L, 400L, 800L, 1000L, 1000L, 1000L);
        assertThat(stalls).isOne();
    }

    @Test
    void acceptedEntriesEndTheDelay() {
        assertThat(delaysInMillis(0, 3, 3, 3)).containsExactly(0L, 25L, 50L);
        backoff.onAccepted();
        assertThat(delaysInMillis(0, 7, 7)).containsExactly(0L, 25L);
    }

    private List<Long> delaysInMillis(long matchIndex, long... rejectedIndexes) {
        return LongStream.of(rejectedIndexes)
                .mapToObj(first -> TimeUnit.NANOSECONDS.toMillis(backoff.onRejected(first, matchIndex)))
                .toList();
    }
}
