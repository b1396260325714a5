// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ValueParsersTest {
    private final Function<String, Duration> duration =
            ValueParsers.duration(Duration.ofMillis(100), Duration.ofHours(1));
    private final Function<String, Long> size = ValueParsers.size(1L << 10, 1L << 30);
    private final Function<String, Integer> number = ValueParsers.number(1, 100);

    @Test
    void valuesAreReadWithTheirUnitsInAnyCase() {
        assertThat(List.of("100ms", "100MS"))
                .allMatch(text -> duration.apply(text).toMillis() == 100);
        assertThat(List.of("1h", "60M", "3600S", "0.5h30m"))
                .allMatch(text -> duration.apply(text).toHours() == 1);
        assertThat(size.apply("1024")).isEqualTo(1024);
        assertThat(List.of("1GiB", "1024 MIB", "1048576kib")).allMatch(text -> size.apply(text) == 1L << 30);
        assertThat(number.apply("100")).isEqualTo(100);
        assertThat(ValueParsers.bool("TRUE")).isTrue();
        assertThat(ValueParsers.oneOf(TimeUnit.class).apply("Seconds")).isEqualTo(TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "100", "99ms", "61m", "-1s", "1 s", "1d", "999999999h"})
    void otherDurationsAreRefused(String text) {
        assertThatThrownBy(() -> duration.apply(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a number with ms, s, m, h or d, from 100ms to 1h, for instance 30s");
        assertThatThrownBy(() -> ValueParsers.duration(Duration.ofSeconds(1), Duration.ofSeconds(10))
                        .apply("30s"))
                .hasMessageEndingWith("for instance 1s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1023", "0KiB", "1025MiB", "2GiB", "999999999999GiB", "1MB", "1.5MiB"})
    void otherSizesAreRefused(String text) {
        assertThatThrownBy(() -> size.apply(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("bytes, or a number with KiB, MiB or GiB, from 1KiB to 1GiB, for instance 64MiB");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0MiB", "0 gib"})
    void aSizeThatIsBelowTheLimitByLessThanItsUnitNamesTheLimit(String text) {
        assertThatThrownBy(() -> size.apply(text))
                .isInstanceOfSatisfying(
                        RaisedValueException.class,
                        raised -> assertThat(raised.limit()).isEqualTo("1KiB"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "101", "4294967297", "1e1", "99999999999999999999"})
    void otherNumbersAreRefused(String text) {
        assertThatThrownBy(() -> number.apply(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a number from 1 to 100");
    }

    @Test
    void otherWordsAreRefusedWithThoseThatThereAre() {
        assertThatThrownBy(() -> ValueParsers.bool("yes")).hasMessage("true or false");
        assertThatThrownBy(() -> ValueParsers.oneOf(Thread.State.class).apply("gone"))
                .hasMessage("one of new, runnable, blocked, waiting, timed_waiting, terminated");
    }

    @Test
    void durationsAreWrittenAsTheyAreRead() {
        assertThat(List.of("50ms", "1500ms", "90s", "2m", "24h"))
                .allMatch(text -> ValueParsers.text(ValueParsers.duration(Duration.ZERO, Duration.ofDays(1))
                                .apply(text))
                        .equals(text));
        assertThat(ValueParsers.text(Duration.ZERO)).isEqualTo("0ms");
    }

    @Test
    void theNearestNameNeedsTheFewestChanges() {
        assertThat(Spelling.distance("listen", "listen")).isZero();
        assertThat(Spelling.distance("lisen", "listen")).isEqualTo(1);
        assertThat(Spelling.distance("", "node")).isEqualTo(4);
        assertThat(Spelling.nearest("entires", List.of("node", "entries", "data")))
                .isEqualTo("entries");
    }
}
