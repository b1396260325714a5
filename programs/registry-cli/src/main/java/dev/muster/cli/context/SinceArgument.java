// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.config.DurationText;
import dev.muster.config.TimeText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code --since}: a duration before now, or a time. Exactly one component is set, unless the option is
 * absent. Immutable.
 *
 * @param ago the duration before now
 * @param time the time
 */
public record SinceArgument(
        @Nullable Duration ago, @Nullable Instant time) {
    /** Parses {@code 10m}, or an ISO 8601 time such as {@code 2026-11-22T03:00:00Z} or {@code ...+01:00}. */
    public static SinceArgument parse(String text) {
        if (!text.isEmpty() && text.indexOf('T') < 0 && text.indexOf(':') < 0) {
            return new SinceArgument(DurationText.require(text), null);
        }
        try {
            Instant time = TimeText.parse(text);
            // Rejects a time that overflows epoch milliseconds, which requests use.
            long _ = time.toEpochMilli();
            return new SinceArgument(null, time);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    text + " (expected: a duration such as 10m, or a time such as 2026-11-22T03:00:00Z)", e);
        }
    }

    /** Returns the time. Subtracts a duration from the clock of this host. */
    public Instant toInstant() {
        return ago == null ? time == null ? Instant.EPOCH : time : Instant.now().minus(ago);
    }
}
