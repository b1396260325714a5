// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import java.time.Duration;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** The highest use of the quota that this node has seen in the last 24 to 25 hours. Confined to one thread. */
final class PeakUse {
    private static final int HOURS = 24;

    private final LongSupplier nanos;
    private final long startNanos;
    private final NavigableMap<Long, Long> peaksByHour = new TreeMap<>();

    PeakUse(LongSupplier nanos) {
        this.nanos = nanos;
        this.startNanos = nanos.getAsLong();
    }

    /** Records the current use, and returns the peak. */
    long record(long usedBytes) {
        long hour = hour();
        peaksByHour.merge(hour, usedBytes, Math::max);
        peaksByHour.headMap(hour - HOURS).clear();
        return Collections.max(peaksByHour.values());
    }

    /** Whether this node has run for the whole period. */
    boolean isComplete() {
        return hour() >= HOURS;
    }

    private long hour() {
        return Duration.ofNanos(nanos.getAsLong() - startNanos).toHours();
    }
}
