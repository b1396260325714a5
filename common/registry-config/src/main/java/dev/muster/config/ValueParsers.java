// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parsers for the values of configuration settings. Units and other words from a fixed list are case-insensitive. For
 * an invalid value a parser throws an IllegalArgumentException whose message describes the expected value. Stateless.
 */
public final class ValueParsers {
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,12}) ?(KiB|MiB|GiB)?", Pattern.CASE_INSENSITIVE);

    private ValueParsers() {}

    /** Parses {@code true} or {@code false}. */
    public static boolean bool(String text) {
        return switch (lower(text)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("true or false");
        };
    }

    /** Returns a parser for the constants of an enum. */
    public static <E extends Enum<E>> Function<String, E> oneOf(Class<E> type) {
        return text -> Arrays.stream(type.getEnumConstants())
                .filter(each -> lower(each.name()).equals(lower(text)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(Arrays.stream(type.getEnumConstants())
                        .map(each -> lower(each.name()))
                        .collect(Collectors.joining(", ", "one of ", ""))));
    }

    /** Returns a parser for an integer within the bounds, both inclusive. */
    public static Function<String, Integer> number(int min, int max) {
        return text -> {
            String expected = "a number from " + min + " to " + max;
            try {
                int number = Integer.parseInt(text);
                if (number >= min && number <= max) {
                    return number;
                }
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(expected, e);
            }
            throw new IllegalArgumentException(expected);
        };
    }

    /** Returns a parser for a {@linkplain DurationText duration} within the bounds, both inclusive. */
    public static Function<String, Duration> duration(Duration min, Duration max) {
        Duration usual = Duration.ofSeconds(30);
        Duration example = usual.compareTo(min) >= 0 && usual.compareTo(max) <= 0 ? usual : min;
        return text -> DurationText.parse(text)
                .filter(duration -> duration.compareTo(min) >= 0 && duration.compareTo(max) <= 0)
                .orElseThrow(() -> new IllegalArgumentException("a number with ms, s, m, h or d, from " + text(min)
                        + " to " + text(max) + ", for instance " + text(example)));
    }

    /**
     * Returns a parser for a number of bytes, with or without a unit, within the bounds, both inclusive. It throws a
     * {@link RaisedValueException} if the size is below {@code min} by less than one of the unit in which it is written, as in
     * {@code 0GiB}.
     */
    public static Function<String, Long> size(long min, long max) {
        return text -> {
            String expected = "bytes, or a number with KiB, MiB or GiB, from " + bytes(min) + " to " + bytes(max)
                    + ", for instance 64MiB";
            Matcher matcher = SIZE.matcher(text);
            if (!matcher.matches()) {
                throw new IllegalArgumentException(expected);
            }
            int shift = switch (matcher.group(2) == null ? "" : lower(matcher.group(2))) {
                case "kib" -> 10;
                case "mib" -> 20;
                case "gib" -> 30;
                default -> 0;
            };
            long count = Long.parseLong(matcher.group(1));
            if (count < min >> shift || count > max >> shift) {
                throw new IllegalArgumentException(expected);
            }
            if (count << shift < min) {
                throw new RaisedValueException(expected, bytes(min));
            }
            return count << shift;
        };
    }

    /** Formats a duration so that {@link #duration} can parse it. */
    public static String text(Duration duration) {
        long millis = duration.toMillis();
        return millis == 0 || millis % 1_000 != 0
                ? millis + "ms"
                : millis % 3_600_000 == 0
                        ? millis / 3_600_000 + "h"
                        : millis % 60_000 == 0 ? millis / 60_000 + "m" : millis / 1_000 + "s";
    }

    private static String bytes(long bytes) {
        if (bytes == 0 || bytes % (1L << 10) != 0) {
            return Long.toString(bytes);
        }
        if (bytes % (1L << 20) != 0) {
            return (bytes >> 10) + "KiB";
        }
        return bytes % (1L << 30) != 0 ? (bytes >> 20) + "MiB" : (bytes >> 30) + "GiB";
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
