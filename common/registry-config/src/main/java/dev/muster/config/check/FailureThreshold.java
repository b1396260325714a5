// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number of failed probes at which checkers and keepers consider a check failed, such as "2 of 3". Immutable.
 *
 * @param failures how many probes have to fail
 * @param window how many of the latest probes count, up to {@link Check#MAX_PROBES}
 */
public record FailureThreshold(int failures, int window) {
    public static final FailureThreshold DEFAULT = new FailureThreshold(2, 3);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,2})(?: +of +([0-9]{1,2}))?");

    /**
     * Reads {@code 2 of 3}, or {@code 3} for three in a row.
     *
     * @throws IllegalArgumentException with the expected form as its message
     */
    public static FailureThreshold parse(String text) {
        Matcher numbers = TEXT.matcher(text);
        if (numbers.matches()) {
            int failures = Integer.parseInt(numbers.group(1));
            int window = numbers.group(2) == null ? failures : Integer.parseInt(numbers.group(2));
            if (failures >= 1 && failures <= window && window <= Check.MAX_PROBES) {
                return new FailureThreshold(failures, window);
            }
        }
        throw new IllegalArgumentException(
                "'2 of 3', or '3' for three in a row, with numbers from 1 to " + Check.MAX_PROBES);
    }

    /** Whether enough of the latest probes have failed. */
    public boolean isReachedBy(ProbeHistory history) {
        return Long.bitCount(history.failed() & ((1L << window) - 1)) >= failures;
    }

    /** Returns a text that {@link #parse} reads. */
    @Override
    public String toString() {
        return failures + " of " + window;
    }
}
