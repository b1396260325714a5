// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.check;

/**
 * Which of the latest 64 probes have failed. Immutable.
 *
 * @param failed one bit for each probe, the latest one lowest
 */
public record ProbeHistory(long failed) {
    public static final ProbeHistory EMPTY = new ProbeHistory(0);

    /** Returns the history after one more probe. */
    public ProbeHistory with(boolean hasFailed) {
        return new ProbeHistory((failed << 1) | (hasFailed ? 1 : 0));
    }

    /** Returns how many probes have failed since the last one that has not. */
    public int failuresInARow() {
        return Long.numberOfTrailingZeros(~failed);
    }
}
