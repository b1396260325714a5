// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static dev.muster.testing.check.Runs.CALM;
import static dev.muster.testing.check.Runs.END;
import static dev.muster.testing.check.Runs.assertOne;
import static dev.muster.testing.check.Runs.at;
import static dev.muster.testing.check.Runs.granted;
import static dev.muster.testing.check.Runs.span;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.QueueCall;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each violation in a handwritten history is detected, and each correct history is accepted. */
final class LockOrderTest {
    /** The call of b that gets the lock at second 7. */
    private static final QueueCall WINNER = new QueueCall("b", "jobs", "b", span(3, 7), Duration.ofSeconds(5), false);

    @Test
    void waiterThatIsOvertakenIsDetected() {
        assertOne(check(CALM, refused(0, 5), WINNER, refused(5, 10)), Guarantee.PROGRESS, "expected: after a");
    }

    @Test
    void laterWaiterIsNotOvertaken() {
        assertThat(check(CALM, WINNER, refused(4, 9))).isEmpty();
    }

    @Test
    void waiterLosesItsPlaceByAGapOrASlowCall() {
        assertThat(check(CALM, refused(0, 5), WINNER, refused(6, 11))).isEmpty();
        QueueCall slow = new QueueCall("a", "jobs", "a", span(0, 9), Duration.ofSeconds(8), true);
        assertThat(check(CALM, slow, WINNER)).isEmpty();
    }

    @Test
    void waiterLosesItsPlaceWithItsConnection() {
        QueueCall broken = new QueueCall("a", "jobs", "a", span(5, 5), Duration.ofSeconds(5), false);

        assertThat(check(CALM, refused(0, 5), WINNER, broken, refused(5, 10))).isEmpty();
    }

    @Test
    void requestThatItsContenderHasAbandonedProvesNothing() {
        assertThat(check(CALM, refused(0, 9), WINNER, refused(8, 8))).isEmpty();
    }

    @Test
    void newLeaderMayChangeTheOrder() {
        Conditions newLeader =
                new Conditions(CALM.working(), CALM.healthy(), Set.of(), List.of(), List.of(at(5)), List.of());

        assertThat(check(newLeader, refused(0, 5), WINNER, refused(5, 10))).isEmpty();
    }

    private static QueueCall refused(int from, int until) {
        return new QueueCall("a", "jobs", "a", span(from, until), Duration.ofSeconds(until - from), true);
    }

    private static List<Violation> check(Conditions conditions, QueueCall... calls) {
        return LockOrder.check(List.of(calls), List.of(granted("b", 1, 7, END)), conditions);
    }
}
