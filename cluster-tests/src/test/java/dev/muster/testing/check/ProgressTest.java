// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static dev.muster.testing.check.Runs.CALM;
import static dev.muster.testing.check.Runs.END;
import static dev.muster.testing.check.Runs.assertOne;
import static dev.muster.testing.check.Runs.conditions;
import static dev.muster.testing.check.Runs.healthy;
import static dev.muster.testing.check.Runs.listing;
import static dev.muster.testing.check.Runs.removed;
import static dev.muster.testing.check.Runs.restoredAt;
import static dev.muster.testing.check.Runs.span;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.OutdatedView;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.RegistrationHistory;
import dev.muster.testing.history.WriteWait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each violation in a handwritten history is detected, and each correct history is accepted. */
final class ProgressTest {
    private static final Periods NEVER = Periods.of();

    @Test
    void writeThatWaitsForTooLongWhileAMajorityWorksIsDetected() {
        String client = CALM.healthy().keySet().iterator().next();
        List<WriteWait> slow = List.of(new WriteWait(client, span(5, 15)));

        assertOne(Progress.checkWrites(slow, CALM), Guarantee.PROGRESS, "a write waited from 5");
        assertThat(Progress.checkWrites(slow, conditions(span(0, 10), span(12, END))))
                .isEmpty();
    }

    @Test
    void registrationThatIsListedInTimeIsAccepted() {
        assertThat(check(NEVER, CALM, listing(0, 1, 16, END))).isEmpty();
    }

    @Test
    void registrationThatIsListedLateIsDetected() {
        assertOne(
                check(NEVER, CALM, listing(0, 1, 17, END)),
                Guarantee.PROGRESS,
                "was not listed from 0.0000 to 17.0000");
    }

    @Test
    void timeCountsOnlyWhileTheRegistryWorksAndTheClientIsHealthy() {
        assertThat(check(NEVER, conditions(span(0, 10), span(30, END)), listing(0, 1, 40, END)))
                .isEmpty();
        assertThat(check(NEVER, healthy(span(0, 10), span(30, END)), listing(0, 1, 40, END)))
                .isEmpty();
    }

    @Test
    void lostLeaseOfAHealthyClientIsDetected() {
        Listing[] listings = {listing(0, 1, 0, 50), listing(0, 2, 51, END)};

        assertOne(check(NEVER, CALM, listings), Guarantee.PROGRESS, "left the list at 50");
        assertThat(check(NEVER, healthy(span(0, 30), span(45, END)), listings)).isEmpty();
    }

    @Test
    void instanceThatAnOperatorHasRemovedHasToReturn() {
        assertThat(check(NEVER, CALM, removed(1, 0, 20), listing(0, 2, 21, END)))
                .isEmpty();
        assertOne(check(NEVER, CALM, removed(1, 0, 20)), Guarantee.PROGRESS, "was not listed from 20");
    }

    @Test
    void removalExcusesNoLaterLoss() {
        assertOne(
                check(NEVER, CALM, removed(1, 0, 20), listing(0, 2, 21, 90)),
                Guarantee.PROGRESS,
                "left the list at 90");
    }

    @Test
    void clientThatDoesNotFollowARestoreIsDetected() {
        Listing inReplacedCluster = listing(0, 1, 0, END);

        assertThat(check(NEVER, restoredAt(20), inReplacedCluster, listing(1, 2, 54, END)))
                .isEmpty();
        assertOne(check(NEVER, restoredAt(20), inReplacedCluster), Guarantee.PROGRESS, "was not listed from 38");
    }

    @Test
    void falseStateOfARegistrationIsDetected() {
        assertThat(check(Periods.of(span(0, END)), restoredAt(20), listing(0, 1, 0, END)))
                .extracting(Violation::guarantee)
                .containsExactly(Guarantee.PROGRESS, Guarantee.FALSE_STATES);
    }

    @Test
    void viewThatStaysOutdatedIsReportedOnce() {
        List<OutdatedView> samples = List.of(outdated(10, 26, 16), outdated(10, 27, 17), outdated(10, 28, 18));

        assertOne(Progress.checkViews(samples, CALM), Guarantee.PROGRESS, "outdated from 10.0000 to 27");
        assertThat(Progress.checkViews(samples, conditions(span(15, END)))).isEmpty();
    }

    @Test
    void smallAgeOfAnOutdatedViewIsDetectedEvenWithoutAMajority() {
        assertOne(
                Progress.checkViews(List.of(outdated(10, 22, 2)), conditions()),
                Guarantee.FALSE_STATES,
                "age of 2000 ms");
        assertThat(Progress.checkViews(List.of(outdated(10, 22, 3)), conditions()))
                .isEmpty();
    }

    private static OutdatedView outdated(int since, int now, int age) {
        return new OutdatedView("a", "jobs", span(since, now), Optional.of(Duration.ofSeconds(age)));
    }

    private static List<Violation> check(Periods registered, Conditions conditions, Listing... listings) {
        RegistrationHistory registration =
                new RegistrationHistory("a", "jobs", Duration.ofSeconds(10), span(0, END), registered);
        return Progress.checkRegistrations(List.of(registration), List.of(listings), conditions);
    }
}
