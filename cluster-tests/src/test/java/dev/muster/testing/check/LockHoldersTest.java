// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.LockHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each violation in a handwritten history is detected, and each correct history is accepted. */
final class LockHoldersTest {
    @Test
    void holdersInTurnWithRisingTokensAreAccepted() {
        assertThat(LockHolders.check(List.of(
                        holder("a", "jobs", 5, 0, 10), holder("c", "other", 3, 5, 15), holder("b", "jobs", 7, 11, 20))))
                .isEmpty();
    }

    @Test
    void twoHoldersAtTheSameTimeAreDetected() {
        assertThat(LockHolders.check(List.of(holder("b", "jobs", 7, 9, 20), holder("a", "jobs", 5, 0, 10))))
                .singleElement()
                .satisfies(violation -> {
                    assertThat(violation.guarantee()).isEqualTo(Guarantee.LOCKS);
                    assertThat(violation.text()).contains("both held the lock");
                });
    }

    @Test
    void tokenThatDoesNotRiseIsDetected() {
        assertThat(LockHolders.check(List.of(holder("a", "jobs", 5, 0, 10), holder("b", "jobs", 5, 11, 20))))
                .singleElement()
                .satisfies(violation -> assertThat(violation.text()).contains("no higher token"));
    }

    private static LockHistory holder(String client, String lock, long token, long from, long until) {
        return new LockHistory(client, lock, token, from, until);
    }
}
