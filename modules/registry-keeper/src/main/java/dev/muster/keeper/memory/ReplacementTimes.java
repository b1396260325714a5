// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.time.Duration;

/**
 * The time limits for the steps of a replacement, and the maximum number of starts. Immutable.
 *
 * @param ready the maximum time until the new instance is ready
 * @param swapRetry the delay between two attempts to update the registry
 * @param drain the maximum time for the old instance to finish its requests
 * @param bundle the maximum time for collecting diagnostics of the old instance
 * @param destroy the interval for repeating SIGKILL to the old process
 * @param backoff the delay before the second start, doubled before each further start
 * @param maxStarts the number of starts after which the old instance is kept, at least 1
 */
public record ReplacementTimes(
        Duration ready,
        Duration swapRetry,
        Duration drain,
        Duration bundle,
        Duration destroy,
        Duration backoff,
        int maxStarts) {
    /** Suitable for services that start within 60 s and respond within 30 s. */
    public static final ReplacementTimes DEFAULT = new ReplacementTimes(
            Duration.ofSeconds(60),
            Duration.ofSeconds(1),
            Duration.ofSeconds(30),
            Duration.ofMinutes(6),
            Duration.ofSeconds(5),
            Duration.ofSeconds(1),
            3);

    /** Validates the limits. */
    public ReplacementTimes {
        if (maxStarts < 1) {
            throw new IllegalArgumentException("max_starts: " + maxStarts + " (expected: at least 1)");
        }
    }
}
