// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DurationTextTest {
    @ParameterizedTest
    @CsvSource({
        "0s, PT0S",
        "500MS, PT0.5S",
        "5M, PT5M",
        "30d, PT720H",
        "1h30m, PT90M",
        "1s1m1s, PT62S",
        "1.5h, PT90M",
        ".5s, PT0.5S",
        "5.s, PT5S",
        "0.1s0.2s, PT0.3S",
        "60000000000ns, PT1M",
        "2000us3000\u00b5s4000\u03bcs, PT0.009S",
        "999999999d, P999999999D"
    })
    void partsAreAdded(String text, Duration expected) {
        assertThat(DurationText.parse(text)).contains(expected);
    }

    @Test
    void aPartOfAMillisecondIsRoundedUp() {
        assertThat(DurationText.parse("1ns")).contains(Duration.ofMillis(1));
        assertThat(DurationText.parse("1.0001s")).contains(Duration.ofMillis(1_001));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "0", "5", "s", ".s", "-5s", "5 s", "5s ", "1h30", "1,5s", "1e3s", "1w", "9999999999999d"})
    void anythingElseIsNoDuration(String text) {
        assertThat(DurationText.parse(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"500ms,PT0.5S", "5s,PT5S", "1h30m,PT1H30M", "2d,PT48H", "0s,PT0S", "1.5S,PT1.5S", "1m1s1ms,PT1M1.001S"})
    void whatPeopleWriteIsUnderstood(String text, Duration expected) {
        assertThat(DurationText.require(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "s", "-5s", "5 s", "5sx", "9999999999999d"})
    void anythingElseIsInvalid(String text) {
        assertThatThrownBy(() -> DurationText.require(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(text + " (expected: a duration such as 500ms, 5s or 1h30m)");
    }

    @ParameterizedTest
    @CsvSource({
        "PT0S,0ms",
        "PT0.999S,999ms",
        "PT4.27S,4.2s",
        "PT10S,10s",
        "PT59.9S,59s",
        "PT1M3S,1m3s",
        "PT2H5M9S,2h5m",
        "PT76H,3d4h"
    })
    void peopleReadTheTwoLargestUnits(Duration duration, String expected) {
        assertThat(DurationText.human(duration)).isEqualTo(expected);
    }

    @Test
    void nobodyKnowsForEver() {
        assertThat(DurationText.human(ChronoUnit.FOREVER.getDuration())).isEqualTo("unknown");
    }
}
