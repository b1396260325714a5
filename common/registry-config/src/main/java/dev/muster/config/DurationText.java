// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.math.BigInteger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The grammar of all durations that users write: one or more decimal numbers, each followed by a unit, as in {@code 500ms},
 * {@code 1.5s} and {@code 1h30m}. The units are those of Go ({@code ns}, {@code us}, {@code ms}, {@code s}, {@code m}, {@code h})
 * and {@code d} for 24 hours, in any case. Stateless.
 */
public final class DurationText {
    /** Matches one number with its unit. Go writes microseconds with the micro sign, and also reads the Greek letter mu. */
    private static final Pattern PART = Pattern.compile("([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)([nmu\u00b5\u03bc]?s|m|h|d)");

    private static final BigInteger NANOS_PER_MILLI = BigInteger.valueOf(1_000_000);

    /**
     * The maximum length of the text of a duration. It is limited because the exact sum of the parts takes quadratic time, and the text
     * can come from the network.
     */
    private static final int MAX_CHARS = 200;

    private DurationText() {}

    /**
     * Parses a duration. Rounds up to whole milliseconds, so that a short time never becomes zero, which often means "no limit".
     *
     * @return nothing if the text is no duration, if it has more than 200 characters, or if its milliseconds do not fit into a {@code long}
     */
    public static Optional<Duration> parse(String text) {
        if (text.length() > MAX_CHARS) {
            return Optional.empty();
        }
        Matcher part = PART.matcher(text.toLowerCase(Locale.ROOT));
        // The sum is nanos / divisor. BigDecimal is avoided because JDK 25 initializes it slowly, and every command
        // parses a duration.
        BigInteger nanos = BigInteger.ZERO;
        BigInteger divisor = BigInteger.ONE;
        do {
            if (!part.lookingAt()) {
                return Optional.empty();
            }
            String number = part.group(1);
            int decimals = number.contains(".") ? number.length() - number.indexOf('.') - 1 : 0;
            BigInteger scale = BigInteger.TEN.pow(decimals);
            BigInteger unit =
                    BigInteger.valueOf(unit(part.group(2)).getDuration().toNanos());
            BigInteger digits = new BigInteger(number.replace(".", ""));
            nanos = nanos.multiply(scale).add(digits.multiply(unit).multiply(divisor));
            divisor = divisor.multiply(scale);
            part.region(part.end(), part.regionEnd());
        } while (part.regionStart() < part.regionEnd());
        BigInteger milli = NANOS_PER_MILLI.multiply(divisor);
        BigInteger millis = nanos.add(milli).subtract(BigInteger.ONE).divide(milli);
        return millis.bitLength() < Long.SIZE ? Optional.of(Duration.ofMillis(millis.longValue())) : Optional.empty();
    }

    /**
     * Parses the duration of an option.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static Duration require(String text) {
        return parse(text)
                .orElseThrow(() ->
                        new IllegalArgumentException(text + " (expected: a duration such as 500ms, 5s or 1h30m)"));
    }

    /** Returns whether the value stands for an unknown duration. */
    public static boolean isUnknown(Duration duration) {
        return duration.equals(ChronoUnit.FOREVER.getDuration());
    }

    /** Returns the duration in its two largest units. */
    public static String human(Duration duration) {
        if (isUnknown(duration)) {
            return "unknown";
        }
        if (duration.toSeconds() == 0) {
            return duration.toMillis() + "ms";
        }
        if (duration.toSeconds() < 10) {
            return duration.toSeconds() + "." + duration.toMillisPart() / 100 + "s";
        }
        if (duration.toMinutes() == 0) {
            return duration.toSeconds() + "s";
        }
        if (duration.toHours() == 0) {
            return duration.toMinutes() + "m" + duration.toSecondsPart() + "s";
        }
        if (duration.toDays() == 0) {
            return duration.toHours() + "h" + duration.toMinutesPart() + "m";
        }
        return duration.toDays() + "d" + duration.toHoursPart() + "h";
    }

    /** Returns the duration in its largest unit, for example {@code 3 h}. */
    public static String rough(Duration duration) {
        if (duration.toMinutes() == 0) {
            return duration.toSeconds() + " s";
        }
        if (duration.toHours() == 0) {
            return duration.toMinutes() + " min";
        }
        return duration.toDays() == 0 ? duration.toHours() + " h" : duration.toDays() + " d";
    }

    private static ChronoUnit unit(String name) {
        return switch (name) {
            case "d" -> ChronoUnit.DAYS;
            case "h" -> ChronoUnit.HOURS;
            case "m" -> ChronoUnit.MINUTES;
            case "s" -> ChronoUnit.SECONDS;
            case "ms" -> ChronoUnit.MILLIS;
            case "ns" -> ChronoUnit.NANOS;
            default -> ChronoUnit.MICROS;
        };
    }
}
