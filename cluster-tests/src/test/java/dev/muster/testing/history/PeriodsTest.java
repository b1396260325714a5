// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The operations on periods, at their edges. */
final class PeriodsTest {
    private static final Periods TWO = Periods.of(new Span(20, 30), new Span(0, 5), new Span(5, 10), new Span(15, 15));

    @Test
    void adjacentSpansAreJoinedAndEmptyOnesDropped() {
        assertThat(TWO.spans()).containsExactly(new Span(0, 10), new Span(20, 30));
        assertThat(TWO.cover(new Span(0, 10))).isTrue();
        assertThat(TWO.cover(new Span(9, 21))).isFalse();
    }

    @Test
    void intersectionAndDifferenceDivideTheSpans() {
        Periods other = Periods.of(new Span(8, 22), new Span(28, Span.OPEN));

        assertThat(TWO.and(other).spans()).containsExactly(new Span(8, 10), new Span(20, 22), new Span(28, 30));
        assertThat(TWO.minus(other).spans()).containsExactly(new Span(0, 8), new Span(22, 28));
    }

    @Test
    void recorderEndsTheLastPeriodAtTheGivenMoment() {
        Periods.Recorder recorder = new Periods.Recorder();
        recorder.set(true, 0);
        recorder.set(true, 3);
        recorder.set(false, 10);
        recorder.set(true, 20);

        assertThat(recorder.until(30).spans()).isEqualTo(TWO.spans());
    }
}
