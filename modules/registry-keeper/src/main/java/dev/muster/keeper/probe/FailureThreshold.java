// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import java.util.ArrayDeque;
import java.util.Deque;

/** Decides whether a unit has failed: k of the last n probes must have failed. Not thread-safe. */
public final class FailureThreshold {
    private final int failures;
    private final int window;
    private final Deque<Boolean> results = new ArrayDeque<>();

    /** Requires {@code failures} failed probes among the last {@code window} probes. */
    public FailureThreshold(int failures, int window) {
        this.failures = failures;
        this.window = window;
    }

    /** Adds the result of a probe. Returns whether the threshold is reached. */
    public boolean isReachedWith(boolean success) {
        results.addLast(success);
        if (results.size() > window) {
            results.removeFirst();
        }
        return results.stream().filter(yes -> !yes).count() >= failures;
    }
}
