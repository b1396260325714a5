// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import java.time.Duration;

/**
 * Limits how often a node gives up its leadership for one kind of fault. If all nodes have the fault, leadership would
 * otherwise circulate. The interval doubles while the fault recurs. Not thread-safe.
 */
public final class YieldBackoff {
    static final Duration SHORTEST = Duration.ofSeconds(4);
    static final Duration LONGEST = Duration.ofMinutes(10);

    /** A fault is a new one if it comes this long, and two further intervals, after the end of the interval. */
    private static final Duration CALM = Duration.ofSeconds(30);

    private long interval;
    private long last;

    /** Returns whether the node may yield at this monotonic time, and if so, counts that. */
    public boolean tryYield(long now) {
        if (interval != 0 && now - last < interval) {
            return false;
        }
        boolean recurs = interval != 0 && now - last < 3 * interval + CALM.toNanos();
        interval = recurs ? Math.min(LONGEST.toNanos(), 2 * interval) : SHORTEST.toNanos();
        last = now;
        return true;
    }
}
