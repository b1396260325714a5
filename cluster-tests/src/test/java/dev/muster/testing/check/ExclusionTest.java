// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static dev.muster.testing.check.Runs.END;
import static dev.muster.testing.check.Runs.assertOne;
import static dev.muster.testing.check.Runs.listing;
import static dev.muster.testing.check.Runs.removed;
import static dev.muster.testing.check.Runs.revoked;
import static dev.muster.testing.check.Runs.tenure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Tenure;
import dev.muster.testing.history.Tenure.End;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each violation in a handwritten history is detected, and each correct history is accepted. */
final class ExclusionTest {
    private static final Tenure FIRST = tenure("a", 1, 1, 20, End.LOST);
    private static final Tenure OVERLAPPING = tenure("b", 2, 12, 18, End.RELEASED);

    @Test
    void holderThatStopsBeforeTheReleaseIsAccepted() {
        assertThat(Exclusion.check(List.of(FIRST), List.of(listing(0, 1, 0, 21))))
                .isEmpty();
    }

    @Test
    void leaderThatIsToldAfterTheReleaseIsDetected() {
        assertOne(
                Exclusion.check(List.of(FIRST), List.of(listing(0, 1, 0, 19))),
                Guarantee.LOCKS,
                "before the release at 19");
    }

    @Test
    void twoHoldersInOneEpochAreDetected() {
        assertThat(Exclusion.check(List.of(FIRST, OVERLAPPING), List.of(listing(0, 1, 0, 10), listing(0, 2, 11, 19))))
                .anySatisfy(violation -> assertThat(violation.text()).contains("both held the lock"));
    }

    @Test
    void holderOfALockThatWasTakenAwayMayOverlapTheNextOnlyIfTheOperatorDoesNotWait() {
        assertThat(Exclusion.check(List.of(FIRST, OVERLAPPING), List.of(revoked(1, 0, 5, 10), listing(0, 2, 11, 19))))
                .anySatisfy(violation -> assertThat(violation.text()).contains("both held the lock"));
        assertThat(Exclusion.check(List.of(FIRST, OVERLAPPING), List.of(removed(1, 0, 10), listing(0, 2, 11, 19))))
                .isEmpty();
    }

    @Test
    void holdersOfTwoEpochsAreLeftToTheCheckOfRestores() {
        assertThat(Exclusion.check(List.of(FIRST, OVERLAPPING), List.of(listing(0, 1, 0, END), listing(1, 2, 11, 19))))
                .isEmpty();
    }

    @Test
    void lockThatWasNeverGrantedIsDetected() {
        assertOne(Exclusion.check(List.of(FIRST), List.of(listing(0, 7, 0, 21))), Guarantee.LOCKS, "has granted");
    }
}
