// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import java.time.Duration;

/** Decides how many numbers to fetch at once: enough for about a second. Confined to the event loop. */
final class KeySetSizing {
    static final int MIN_SIZE = 16;
    /** The largest set that the registry issues. */
    static final int MAX_SIZE = 1 << 20;

    private static final Duration GROW_BELOW = Duration.ofSeconds(1);
    private static final Duration SHRINK_ABOVE = Duration.ofSeconds(10);

    private int size = MIN_SIZE;

    int size() {
        return size;
    }

    /** Adapts the size to the time in which half of a set was used. */
    void halfUsedAfter(long nanos) {
        if (nanos < GROW_BELOW.toNanos() / 2) {
            size = Math.min(MAX_SIZE, size * 2);
        } else if (nanos > SHRINK_ABOVE.toNanos() / 2) {
            size = Math.max(MIN_SIZE, size / 2);
        }
    }

    /** Halves the size, after the registry has refused a set because the keyspace has too few numbers left. */
    void halve() {
        size = Math.max(1, size / 2);
    }
}
