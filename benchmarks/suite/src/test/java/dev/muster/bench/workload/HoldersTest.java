// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HoldersTest {
    private final Holders holders = new Holders();

    @Test
    void namesThePreviousHolder() {
        assertThat(holders.enter(3, 0)).isEqualTo(Holders.NOBODY);
        holders.leave();
        assertThat(holders.enter(5, 1)).isEqualTo(3);
    }

    @Test
    void secondHolderFails() {
        holders.enter(3, 7);

        assertThatIllegalStateException()
                .isThrownBy(() -> holders.enter(5, 8))
                .withMessage("contenders 3 and 5 hold the lock at once");
    }

    @ParameterizedTest
    @ValueSource(longs = {6, 7})
    void tokenThatDoesNotRiseFails(long token) {
        holders.enter(3, 7);
        holders.leave();

        assertThatIllegalStateException()
                .isThrownBy(() -> holders.enter(5, token))
                .withMessage("contender 5 got the token %d (expected: above 7)", token);
    }
}
