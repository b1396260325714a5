// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FailureThresholdTest {
    @ParameterizedTest
    @CsvSource({
        "2 of 3, x, false",
        "2 of 3, x.x, true",
        "2 of 3, xx., true",
        "2 of 3, x..x, false",
        "02  of 03, xx, true",
        "3, xx.x, false",
        "3, .xxx, true",
        "2 of 32, x....x, true"
    })
    void countsTheFailuresInItsWindow(String text, String probes, boolean isReached) {
        ProbeHistory history = ProbeHistory.EMPTY;
        for (int i = 0; i < probes.length(); i++) {
            history = history.with(probes.charAt(i) == 'x');
        }

        assertThat(FailureThreshold.parse(text).isReachedBy(history)).isEqualTo(isReached);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "33", "3 of 2", "1 of 33", "2/3"})
    void refusesOtherTexts(String text) {
        assertThatThrownBy(() -> FailureThreshold.parse(text)).hasMessageContaining("from 1 to 32");
    }
}
