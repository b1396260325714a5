// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static dev.muster.testing.check.Runs.CALM;
import static dev.muster.testing.check.Runs.END;
import static dev.muster.testing.check.Runs.assertOne;
import static dev.muster.testing.check.Runs.at;
import static dev.muster.testing.check.Runs.conditions;
import static dev.muster.testing.check.Runs.granted;
import static dev.muster.testing.check.Runs.healthy;
import static dev.muster.testing.check.Runs.listing;
import static dev.muster.testing.check.Runs.removed;
import static dev.muster.testing.check.Runs.restoredAt;
import static dev.muster.testing.check.Runs.revoked;
import static dev.muster.testing.check.Runs.span;
import static dev.muster.testing.check.Runs.tenure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.LockCall;
import dev.muster.testing.history.LockCall.Purpose;
import dev.muster.testing.history.LockCall.Result;
import dev.muster.testing.history.Tenure;
import dev.muster.testing.history.Tenure.End;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each violation in a handwritten history is detected, and each correct history is accepted. */
final class LockProgressTest {
    @Test
    void longWaitForAFreeLockIsDetected() {
        LockCall waiting = call(Purpose.ACQUIRE, 0, 27, Result.DONE);

        assertOne(
                check(waiting, CALM, listing(0, 1, 0, 10)),
                Guarantee.PROGRESS,
                "waited for the free lock jobs from 10");
        assertThat(check(waiting, CALM, listing(0, 1, 0, 11))).isEmpty();
        assertThat(check(waiting, conditions(span(15, END)), listing(0, 1, 0, 10)))
                .isEmpty();
    }

    @Test
    void refusalOfAFreeLockIsDetected() {
        LockCall refused = call(Purpose.ACQUIRE, 11, 12, Result.REFUSED);

        assertOne(check(refused, CALM, listing(0, 1, 0, 10)), Guarantee.FALSE_STATES, "the lock was free");
        assertThat(check(refused, CALM, listing(0, 1, 0, 11))).isEmpty();
    }

    @Test
    void restoredClusterMayRefuseFreeLocksAtFirst() {
        assertThat(check(call(Purpose.ACQUIRE, 37, 38, Result.REFUSED), restoredAt(20)))
                .isEmpty();
        assertOne(
                check(call(Purpose.ACQUIRE, 38, 39, Result.REFUSED), restoredAt(20)),
                Guarantee.FALSE_STATES,
                "was free");
    }

    @Test
    void newLeaderStartsThePauseAfterARestoreAgain() {
        Conditions newLeader = new Conditions(
                CALM.working(), CALM.healthy(), Set.of(), List.of(at(20)), List.of(at(20), at(30)), List.of());

        assertThat(check(call(Purpose.ACQUIRE, 47, 48, Result.REFUSED), newLeader))
                .isEmpty();
        assertOne(check(call(Purpose.ACQUIRE, 48, 49, Result.REFUSED), newLeader), Guarantee.FALSE_STATES, "was free");
    }

    @Test
    void callWithoutAnAnswerOfAWorkingMajorityIsDetected() {
        LockCall failed = call(Purpose.KEEP, 10, 20, Result.FAILED);
        Conditions impatient =
                new Conditions(CALM.working(), CALM.healthy(), Set.of("a"), List.of(), List.of(), List.of());

        assertOne(check(failed, CALM), Guarantee.PROGRESS, "expected: an answer");
        assertThat(check(failed, conditions(span(11, END)))).isEmpty();
        assertThat(check(failed, impatient)).isEmpty();
    }

    @Test
    void lostLockOfAHealthyClientIsDetected() {
        Tenure lost = tenure("a", 1, 0, 30, End.LOST);

        assertOne(check(lost, CALM, listing(0, 1, 0, 35)), Guarantee.PROGRESS, "and lost it");
        assertThat(check(lost, healthy(span(0, 20)), listing(0, 1, 0, 35))).isEmpty();
        assertThat(check(lost, CALM, removed(1, 0, 30))).isEmpty();
        assertThat(check(lost, restoredAt(29), listing(0, 1, 0, END))).isEmpty();
    }

    @Test
    void holderThatMissesTheEndOfItsLockIsDetected() {
        assertOne(
                check(tenure("a", 1, 0, 27, End.LOST), CALM, removed(1, 0, 10)), Guarantee.FALSE_STATES, "it was gone");
        assertOne(
                check(tenure("a", 1, 0, 50, End.LEFT), restoredAt(10), listing(0, 1, 0, END)),
                Guarantee.FALSE_STATES,
                "it was gone");
        assertThat(check(tenure("a", 1, 0, 26, End.LOST), CALM, removed(1, 0, 10)))
                .isEmpty();
    }

    @Test
    void lockThatNobodyHasReceivedHasToExpire() {
        LockCall cancelled = call(Purpose.ACQUIRE, 0, 0, Result.ABANDONED);
        Conditions newLeader =
                new Conditions(CALM.working(), CALM.healthy(), Set.of(), List.of(), List.of(at(10)), List.of());

        assertOne(check(cancelled, CALM, listing(0, 1, 0, 19)), Guarantee.PROGRESS, "without a holder");
        assertThat(check(cancelled, CALM, listing(0, 1, 0, 18))).isEmpty();
        assertThat(check(cancelled, newLeader, listing(0, 1, 0, 28))).isEmpty();
    }

    @Test
    void lockThatComesBackAfterItsReleaseIsDetected() {
        Tenure kept = new Tenure("a", "jobs", 1, at(0), at(10), at(10), End.RELEASED, Duration.ofHours(1));
        Listing[] listings = {listing(0, 1, 0, 10), listing(0, 1, 11, END)};

        assertOne(check(kept, CALM, listings), Guarantee.PROGRESS, "without a holder from 11");
        assertThat(check(kept, healthy(span(0, 10)), listings)).isEmpty();
    }

    @Test
    void holderHasToNoticeARevocationBeforeItsTimeIsOver() {
        assertThat(check(tenure("a", 1, 0, 12, End.LOST), CALM, revoked(1, 0, 10, 25)))
                .isEmpty();
        assertOne(
                check(tenure("a", 1, 0, 27, End.LOST), CALM, revoked(1, 0, 10, 28)),
                Guarantee.FALSE_STATES,
                "it was gone");
    }

    @Test
    void keptLockThatEachLeaderBeginsAgainIsDetected() {
        List<LockCall> keep = List.of(call(Purpose.KEEP, 0, 0, Result.DONE));
        List<Tenure> killed = List.of(new Tenure("a", "jobs", 1, 0, 0, 0, End.LEFT, Duration.ofSeconds(20)));
        Conditions newLeader =
                new Conditions(CALM.working(), CALM.healthy(), Set.of(), List.of(), List.of(at(15)), List.of());

        assertOne(
                LockProgress.check(keep, killed, List.of(granted("a", 1, 0, 35)), newLeader),
                Guarantee.PROGRESS,
                "was kept");
        assertThat(LockProgress.check(keep, killed, List.of(granted("a", 1, 0, 27)), newLeader))
                .isEmpty();
        assertThat(LockProgress.check(keep, killed, List.of(listing(0, 1, 0, 35)), newLeader))
                .as("a holder that has registered the instance")
                .isEmpty();
    }

    @Test
    void keepThatEndsAfterItsHolderMayNeverHaveReachedTheRegistry() {
        List<LockCall> keep = List.of(call(Purpose.KEEP, 0, 2, Result.DONE));
        List<Tenure> over = List.of(new Tenure("a", "jobs", 1, 0, at(1), at(1), End.LEFT, Duration.ofSeconds(20)));
        Conditions newLeader =
                new Conditions(CALM.working(), CALM.healthy(), Set.of(), List.of(), List.of(at(15)), List.of());

        assertThat(LockProgress.check(keep, over, List.of(granted("a", 1, 0, 35)), newLeader))
                .isEmpty();
        assertOne(
                LockProgress.check(keep, over, List.of(granted("a", 1, 0, 50)), newLeader),
                Guarantee.PROGRESS,
                "without a holder");
    }

    private static LockCall call(Purpose purpose, int from, int until, Result result) {
        return new LockCall("a", "jobs", purpose, span(from, until), result);
    }

    private static List<Violation> check(LockCall call, Conditions conditions, Listing... listings) {
        return LockProgress.check(List.of(call), List.of(), List.of(listings), conditions);
    }

    private static List<Violation> check(Tenure tenure, Conditions conditions, Listing... listings) {
        return LockProgress.check(List.of(), List.of(tenure), List.of(listings), conditions);
    }
}
