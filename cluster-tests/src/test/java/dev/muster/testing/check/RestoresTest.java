// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static dev.muster.testing.check.Runs.assertOne;
import static dev.muster.testing.check.Runs.listing;
import static dev.muster.testing.check.Runs.restoredAt;
import static dev.muster.testing.check.Runs.span;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.Sighting;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each violation in a handwritten history is detected, and each correct history is accepted. */
final class RestoresTest {
    private static final Listing BEFORE = listing(0, 5, 0, 10);

    @Test
    void laterLockWithAHigherTokenIsAccepted() {
        assertThat(Restores.checkLocks(List.of(BEFORE, listing(1, 6, 30, 40)), restoredAt(20)))
                .isEmpty();
    }

    @Test
    void lockSoonAfterARestoreIsDetected() {
        assertOne(
                Restores.checkLocks(List.of(BEFORE, listing(1, 6, 29, 40)), restoredAt(20)),
                Guarantee.RESTORES,
                "no lock for 10 s");
    }

    @Test
    void tokenOfAnEarlierEpochIsDetected() {
        assertOne(
                Restores.checkLocks(List.of(BEFORE, listing(1, 5, 40, 50)), restoredAt(20)),
                Guarantee.RESTORES,
                "a token above 5");
    }

    @Test
    void returnToAReplacedClusterIsDetected() {
        assertOne(
                Restores.checkClients(
                        List.of(seen("a", 0, 1, 2), seen("a", 1, 3, 4), seen("a", 0, 5, 6), seen("a", 0, 7, 8))),
                Guarantee.RESTORES,
                "no return");
    }

    @Test
    void lateAnswerOfAReplacedClusterIsAccepted() {
        assertThat(Restores.checkClients(List.of(seen("a", 1, 3, 4), seen("a", 0, 2, 6))))
                .isEmpty();
    }

    @Test
    void clientThatHasNotSeenTheSuccessorMayStay() {
        assertThat(Restores.checkClients(List.of(seen("a", 1, 3, 4), seen("b", 0, 5, 6))))
                .isEmpty();
    }

    private static Sighting seen(String client, int epoch, int from, int until) {
        return new Sighting(client, "a list", epoch, span(from, until));
    }
}
