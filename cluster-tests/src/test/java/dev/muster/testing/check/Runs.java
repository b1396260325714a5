// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.Tenure;
import dev.muster.testing.history.Tenure.End;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Parts of handwritten runs of 100 s with the clients a and b. Times are in seconds. Stateless. */
final class Runs {
    static final int END = 100;

    /** Nothing fails. */
    static final Conditions CALM = conditions(span(0, END));

    private Runs() {}

    static long at(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    static Span span(int from, int until) {
        return new Span(at(from), at(until));
    }

    /** The registry works in these times. */
    static Conditions conditions(Span... working) {
        Periods always = Periods.of(span(0, END));
        return new Conditions(
                Periods.of(working), Map.of("a", always, "b", always), Set.of(), List.of(), List.of(), List.of());
    }

    /** The client a is healthy only in these times. */
    static Conditions healthy(Span... times) {
        return new Conditions(
                CALM.working(), Map.of("a", Periods.of(times)), Set.of(), List.of(), List.of(), List.of());
    }

    static Conditions restoredAt(int seconds) {
        return new Conditions(
                CALM.working(), CALM.healthy(), Set.of(), List.of(at(seconds)), List.of(at(seconds)), List.of());
    }

    static Listing listing(int epoch, long token, int from, int until) {
        return new Listing("jobs", epoch, token, span(from, until), false);
    }

    /** A listing that an operator has ended without waiting for its holder. */
    static Listing removed(long token, int from, int until) {
        return new Listing("jobs", 0, token, span(from, until), true);
    }

    /** A lock that the service has granted. */
    static Listing granted(String contender, long token, int from, int until) {
        return new Listing("jobs", 0, token, span(from, until), false, Span.OPEN, contender);
    }

    /** A lock that the service has granted, and that has waited for its holder after it was taken away. */
    static Listing revoked(long token, int from, int revoked, int until) {
        return new Listing("jobs", 0, token, span(from, until), false, at(revoked), "a");
    }

    static Tenure tenure(String client, long token, int from, int until, End end) {
        return new Tenure(client, "jobs", token, at(from), at(until), at(until), end, Duration.ofSeconds(15));
    }

    static void assertOne(List<Violation> violations, Guarantee guarantee, String text) {
        assertThat(violations).singleElement().satisfies(violation -> {
            assertThat(violation.guarantee()).isEqualTo(guarantee);
            assertThat(violation.text()).contains(text);
        });
    }
}
