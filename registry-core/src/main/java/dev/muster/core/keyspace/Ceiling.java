// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.keyspace;

import dev.muster.core.hash.Fingerprint;

/**
 * The rising upper bound for the numbers of a keyspace with a rate. It depends only on the time, and not on what was
 * issued. All backups therefore agree on it, whichever is restored, however often, and in whichever order. Immutable.
 *
 * <p>All times are the leader's timestamps in the commands. The registry's clock is unsuitable: it lags after an idle period, and never
 * recovers from a leader whose clock was ahead.
 *
 * @param base the ceiling up to {@code sinceMillis}
 * @param sinceMillis when the ceiling begins to rise
 * @param rate the rise in one second
 * @param burst how far a new or lifted ceiling is above the high-water mark
 */
public record Ceiling(Uint128 base, long sinceMillis, long rate, long burst) {
    /** The tolerated clock skew: how far the clock of a restored cluster may be behind the clocks of all earlier ones. */
    public static final long CLOCK_MARGIN_MILLIS = 5_000;

    private static final long SECOND_MILLIS = 1_000;
    private static final long DAY_SECONDS = 86_400;

    /** After 200 years the ceiling stops rising, so that the rise of the highest rate fits a long. */
    private static final long MAX_SECONDS = 200 * 366 * DAY_SECONDS;

    private static final int BURSTS_IN_RANGE = 16;

    /** The first ceiling of a keyspace with this high-water mark. */
    static Ceiling above(Uint128 mark, long nowMillis, long rate, long burst) {
        return new Ceiling(mark.plus(burst), Math.max(0, nowMillis), rate, burst);
    }

    /**
     * Returns the default burst: one day at this rate, but at most a sixteenth of the remaining numbers, so that a
     * restore does not skip much of a short range.
     */
    static long defaultBurst(long rate, long remaining) {
        return Math.max(1, Math.min(rate * DAY_SECONDS, remaining / BURSTS_IN_RANGE));
    }

    /** The lowest number that must not be issued at this time. */
    public Uint128 at(long timeMillis) {
        long elapsed = Math.min(Math.max(timeMillis, sinceMillis) - sinceMillis, MAX_SECONDS * SECOND_MILLIS);
        return base.plus(elapsed / SECOND_MILLIS * rate + elapsed % SECOND_MILLIS * rate / SECOND_MILLIS);
    }

    /** Returns a number above all that a stopped cluster can have issued under this ceiling, with a margin for wrong clocks. */
    Uint128 safePoint(long nowMillis) {
        return at(nowMillis + CLOCK_MARGIN_MILLIS);
    }

    /** The time from which the ceiling is at least this high; {@link Long#MAX_VALUE} for never. */
    public long reaches(Uint128 number) {
        long distance = base.distanceTo(number);
        return distance / rate >= MAX_SECONDS
                ? Long.MAX_VALUE
                : sinceMillis + distance / rate * SECOND_MILLIS + (distance % rate * SECOND_MILLIS + rate - 1) / rate;
    }

    /**
     * Returns a ceiling that is at least one burst above the high-water mark. It is never below this one, because a cluster from an
     * older backup may still issue under this one. The added 1 makes up for the fraction that {@link #at} rounds down.
     */
    Ceiling lifted(Uint128 mark, long nowMillis, long newRate, long newBurst) {
        return new Ceiling(at(nowMillis).plus(1).max(mark.plus(newBurst)), nowMillis, newRate, newBurst);
    }

    long fingerprint() {
        return Fingerprint.mix(base.high(), base.low(), sinceMillis, rate, burst);
    }
}
