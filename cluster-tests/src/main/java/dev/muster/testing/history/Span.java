// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import java.time.Duration;
import java.util.Locale;

/**
 * A stretch of time, in nanoseconds. Immutable.
 *
 * @param from its first moment
 * @param until the first moment after it, or {@link #OPEN}
 */
public record Span(long from, long until) {
    /** The end of what has not ended. */
    public static final long OPEN = Long.MAX_VALUE;

    /** Returns the span of this length that begins at a moment. */
    public static Span after(long from, Duration length) {
        return new Span(from, from + length.toNanos());
    }

    /** Returns the span of this length that ends at a moment. */
    public static Span before(long until, Duration length) {
        return new Span(until - length.toNanos(), until);
    }

    public boolean isLongerThan(Duration length) {
        return until - length.toNanos() > from;
    }

    @Override
    public String toString() {
        return "from " + seconds(from) + (until == OPEN ? " on" : " to " + seconds(until));
    }

    /** Formats a moment as the trace of a simulation does. */
    public static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.4f", nanos / 1e9);
    }
}
