// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** Parses and formats durations such as {@code 250ms}, {@code 4.2s} and {@code 1h30m}. Stateless. */
public final class Durations {
    private Durations() {}

    /**
     * Parses the {@linkplain DurationText duration} of an option.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static Duration parse(String text) {
        return DurationText.parse(text)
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
}
