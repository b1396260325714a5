// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import static java.math.BigInteger.ONE;
import static java.math.BigInteger.ZERO;

import dev.muster.cli.context.CliException;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceDefinition;
import dev.muster.client.KeyspaceSpec;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Chooses the rate of a keyspace, in numbers a second, for {@code --rate auto}. The choice depends only on the range and the burst, so
 * a repeated command chooses the same rate. This class duplicates the registry's rules for shares (the part of a range that one site
 * uses) and for the default burst; those rules never change. Immutable.
 *
 * <p>A keyspace issues only numbers below its ceiling, which rises at the rate. The choice is the highest of 10,000, 5,000, 2,000,
 * 1,000, 500, 200 and 100 that keeps the ceiling below the maximum and below 2^53 for 100 years. If the start, the share or the next
 * number is above 2^53, only the maximum counts. If even a rate of 100 is too high, the error names the highest rate that lasts for
 * 100 years, or how long a rate of 1 lasts.
 *
 * @param next the first number that is not issued yet
 * @param max the last number
 * @param burst empty for the default
 */
record AutoRateCalculator(BigInteger next, BigInteger max, OptionalLong burst) {
    private static final List<Long> ROUND_RATES = List.of(10_000L, 5_000L, 2_000L, 1_000L, 500L, 200L, 100L);
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();
    private static final long CENTURY_SECONDS = 36_525 * DAY_SECONDS;
    private static final int BURSTS_IN_RANGE = 16;
    private static final int MIN_WIDTH = 31;
    private static final int JAVASCRIPT_BITS = 53;
    private static final BigInteger JAVASCRIPT_MAX = highest(JAVASCRIPT_BITS);

    /**
     * Creates the calculator for a new keyspace of fewer than 96 bits. For an invalid range it uses the default range instead of
     * failing, so that the request is sent and the registry reports the mistake.
     */
    static AutoRateCalculator of(KeyspaceDefinition definition) {
        KeyspaceSpec spec = definition.spec();
        int width = spec.width() < MIN_WIDTH ? KeyspaceSpec.DEFAULT_WIDTH : spec.width();
        BigInteger start = spec.start().toBigInteger();
        BigInteger max = spec.max().map(Key::toBigInteger).orElse(highest(width));
        KeyspaceDefinition.Share share = definition.share().orElse(new KeyspaceDefinition.Share(1, 1));
        if (start.compareTo(max) > 0 || share.part() < 1 || share.part() > share.parts()) {
            return new AutoRateCalculator(ONE, highest(KeyspaceSpec.DEFAULT_WIDTH), OptionalLong.empty());
        }
        BigInteger origin = start.max(ONE);
        BigInteger size = max.add(ONE).subtract(origin);
        return new AutoRateCalculator(
                share.part() == 1 ? start : origin.add(fraction(size, share.part() - 1, share.parts())),
                origin.add(fraction(size, share.part(), share.parts())).subtract(ONE),
                definition.burst());
    }

    /**
     * Returns the highest round rate that lasts for 100 years.
     *
     * @throws CliException if none does
     */
    long choose() {
        return ROUND_RATES.stream().filter(this::lasts).findFirst().orElseThrow(this::tooShort);
    }

    String describe() {
        return "chose a rate of " + choose() + " numbers a second, which keeps the ceiling below " + limitName()
                + " for 100 years"
                + (isBeyondJavaScript() ? "; the numbers are above 2^53, so send them to JavaScript as strings" : "");
    }

    private CliException tooShort() {
        long rate = ROUND_RATES.get(ROUND_RATES.size() - 1);
        String problem =
                "--rate auto: a rate of " + rate + " would take the ceiling to " + limitName() + " within 100 years";
        while (rate > 0 && !lasts(rate)) {
            rate--;
        }
        return CliException.invalid(
                problem,
                "a larger range, or an explicit rate; "
                        + (rate > 0
                                ? "--rate " + rate + " lasts for 100 years"
                                : "even --rate 1 lasts only " + span(seconds(1).longValueExact())));
    }

    /** Returns a time in whole years, or in days if it is less than two years. */
    static String span(long seconds) {
        long years = seconds / (CENTURY_SECONDS / 100);
        long days = seconds / DAY_SECONDS;
        return years >= 2 ? years + " years" : days + (days == 1 ? " day" : " days");
    }

    private boolean lasts(long rate) {
        return seconds(rate).compareTo(BigInteger.valueOf(CENTURY_SECONDS)) >= 0;
    }

    /** Returns the seconds until the keyspace's ceiling, rising at this rate, reaches the maximum or 2^53, whichever limit applies. */
    private BigInteger seconds(long rate) {
        BigInteger room = burst.isPresent()
                ? BigInteger.valueOf(burst.getAsLong())
                : BigInteger.valueOf(rate * DAY_SECONDS)
                        .min(fraction(max.add(ONE).subtract(next), 1, BURSTS_IN_RANGE))
                        .max(ONE);
        return limit().subtract(next).subtract(room).max(ZERO).divide(BigInteger.valueOf(rate));
    }

    private BigInteger limit() {
        return isBeyondJavaScript() ? max : max.min(JAVASCRIPT_MAX);
    }

    private String limitName() {
        return limit().equals(max) ? "the maximum" : "2^53";
    }

    /**
     * Returns whether the next number is already too large for JavaScript to represent exactly. No rate can help then, so only the
     * keyspace's maximum limits the rate.
     */
    private boolean isBeyondJavaScript() {
        return next.compareTo(JAVASCRIPT_MAX) > 0;
    }

    private static BigInteger highest(int width) {
        return ONE.shiftLeft(width).subtract(ONE);
    }

    private static BigInteger fraction(BigInteger whole, int part, int parts) {
        return whole.multiply(BigInteger.valueOf(part)).divide(BigInteger.valueOf(parts));
    }
}
