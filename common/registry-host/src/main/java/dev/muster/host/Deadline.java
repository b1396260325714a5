// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A point in time on a monotonic clock. Immutable. */
public final class Deadline {
    private final LongSupplier nanoTime;
    private final long start;
    private final Duration length;

    private Deadline(Duration length, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
        this.length = length;
    }

    /** Returns a deadline that expires after this time. */
    public static Deadline after(Duration length, LongSupplier nanoTime) {
        return new Deadline(length, nanoTime);
    }

    /** Returns the remaining time: zero after expiry, and at most the bound. */
    public Duration remaining(Duration bound) {
        Duration left = length.minusNanos(nanoTime.getAsLong() - start);
        if (left.isNegative()) {
            return Duration.ZERO;
        }
        return left.compareTo(bound) < 0 ? left : bound;
    }

    public boolean isExpired() {
        return remaining(Duration.ofNanos(1)).isZero();
    }
}
