// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Recognizes a JVM that spends its time in full collections that free almost nothing. Not thread-safe. */
public final class GcOverhead {
    private static final int MAX_SAMPLES = 120;

    /**
     * The thresholds from which full collections count as a memory error: the minimum period in milliseconds, number of
     * collections, and percentage of the period spent in pauses.
     */
    public enum Limit {
        /** The limit for a JVM that shows no other sign of a failure. */
        RUNNING(10_000, 5, 80),
        /** The lower limit for explaining a hang or an exit. */
        FAILED(1_000, 3, 50);

        private final long millis;
        private final int collections;
        private final int percent;

        Limit(long millis, int collections, int percent) {
            this.millis = millis;
            this.collections = collections;
            this.percent = percent;
        }
    }

    /** The samples since the heap last had room, newest first. */
    private final Deque<HeapSample> exhausted = new ArrayDeque<>();

    /** Adds the newest sample. */
    public void add(HeapSample sample) {
        if (!sample.exhausted()) {
            exhausted.clear();
            return;
        }
        exhausted.addFirst(sample);
        if (exhausted.size() > MAX_SAMPLES) {
            exhausted.removeLast();
        }
    }

    /** Describes the overhead if it reaches the limit. */
    public Optional<String> exceeds(Limit limit) {
        for (HeapSample first : exhausted) {
            HeapSample last = exhausted.getFirst();
            long millis = last.millis() - first.millis();
            long collections = last.fullCollections() - first.fullCollections();
            long percent = Math.min(100, 100 * (last.pauseMillis() - first.pauseMillis()) / Math.max(1, millis));
            if (millis >= limit.millis && collections >= limit.collections && percent >= limit.percent) {
                return Optional.of(collections + " full collections took " + percent + "% of " + millis / 1000
                        + " s and left the heap full");
            }
        }
        return Optional.empty();
    }
}
