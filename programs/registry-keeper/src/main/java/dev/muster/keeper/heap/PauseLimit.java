// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits how often class histograms are taken of a heap for which they cause long pauses. Each such histogram requires
 * a new high-water mark, either of the heap usage in the performance counters or of the live data in the previous
 * histogram. The marks never fall, so the pauses end for a JVM whose data is bounded. All levels are fractions of the
 * maximum heap size. Not thread-safe.
 *
 * <p>The pause grows with the number of live objects. Above 1 GiB, or after a pause of more than 3 s, a heap is
 * measured only while it is fuller than at all earlier measurements, and after full collections that the JVM has
 * started itself. So a healthy JVM has a few pauses while its heap fills for the first time, and after a restart of the
 * keeper. A JVM with a cache of constant size has two pauses. A JVM under load that runs full collections by itself
 * keeps being measured, at intervals that grow to ten minutes. In a heap that was once very full, even if only with
 * garbage, a later leak is detected only above that level.
 *
 * <p>A leak that filled 2 GB in about two minutes took three pauses, and was reported 33 s (JDK 17) and 37 s (JDK 25)
 * before its error.
 */
final class PauseLimit {
    /** The growth that justifies a further pause. */
    static final double STEP = 0.05;

    private static final double STEP_AFTER_SOFT_GROWTH = 0.15;
    private static final double FIRST_FLOOR = 0.40;
    private static final long FLOOR_MILLIS = 10_000;
    private static final long LONG_PAUSE_MILLIS = 3_000;
    private static final long MAX_PAUSE_MILLIS = 10_000;
    private static final long LARGE_HEAP_BYTES = 1L << 30;
    private static final long MAX_HEAP_BYTES = 8L << 30;

    private final Deque<HeapSample> recent = new ArrayDeque<>();
    private double requiredFloor = FIRST_FLOOR;
    private double mostLive;
    private boolean mayFollowUp;
    private long lastPauseMillis;

    /** Adds the newest sample. */
    void add(HeapSample sample) {
        recent.add(sample);
        while (sample.millis() - recent.getFirst().millis() > FLOOR_MILLIS) {
            recent.removeFirst();
        }
    }

    /** Whether a histogram of this heap causes a long pause. */
    boolean applies(HeapSample sample) {
        return lastPauseMillis > LONG_PAUSE_MILLIS || sample.max() > LARGE_HEAP_BYTES;
    }

    /** Whether the pause is so long that no growth justifies it. */
    boolean forbidsAll(HeapSample sample) {
        return lastPauseMillis > MAX_PAUSE_MILLIS || sample.max() > MAX_HEAP_BYTES;
    }

    /**
     * Whether a histogram may be taken now. {@code followUp} is true if the result of the previous histogram has
     * scheduled this one.
     */
    boolean allows(HeapSample sample, boolean followUp) {
        return !applies(sample) || (!forbidsAll(sample) && ((followUp && mayFollowUp) || floor() >= requiredFloor));
    }

    /** Records a histogram. {@code live} is 0 if the JVM did not answer. */
    void measured(double live, boolean grewSoftly, long pauseMillis) {
        lastPauseMillis = pauseMillis;
        mayFollowUp = live > mostLive && !grewSoftly;
        mostLive = Math.max(mostLive, live);
        double step = grewSoftly ? STEP_AFTER_SOFT_GROWTH : STEP;
        requiredFloor = Math.max(requiredFloor, Math.max(floor(), live) + step);
    }

    /**
     * The lowest heap usage of the last 10 s. Taking the minimum excludes the garbage that a JVM under load collects by
     * itself.
     */
    private double floor() {
        return recent.stream().mapToDouble(HeapSample::level).min().orElse(0);
    }
}
