// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

/**
 * One run of {@code muster status}. Immutable.
 *
 * @param span the time from its start to its exit
 */
public record StatusAnswer(Span span, int exitCode, String output) {
    /** Returns whether the command reported a healthy cluster. */
    public boolean isHealthy() {
        return exitCode == 0;
    }
}
