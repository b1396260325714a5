// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether live data is about to fill a heap. The counters cannot tell live data from old garbage or soft
 * references, so they only determine when a class histogram is worth its pause. The histograms decide. All levels are
 * parts of the maximum heap size. Not thread-safe.
 */
public final class LeakDetector {
    private static final double SUSPICIOUS = 0.65;
    /** Leaves 20 s of a leak of two minutes, although G1 may fail at 91% if the objects are large. */
    private static final double NEARLY_FULL = 0.77;

    private static final double FULL = 0.90;
    /** The space that G1 normally loses between objects. Only a greater loss counts like live data. */
    private static final double NORMAL_WASTE = 0.05;

    private static final double GROWTH = 0.01;
    private static final double STEP = 0.02;
    private static final double SHRINKAGE = 0.05;
    /** The most that one soft reference is assumed to hold. */
    private static final double SOFT_ENTRY = 0.02;

    /** Two measurements of a steady heap under load differ by less than this. */
    private static final double NOISE = 0.05;

    private static final int SLOW_RISES = 3;
    private static final long HORIZON_MILLIS = 120_000;
    private static final long MIN_GAP_MILLIS = 4_000;
    private static final long MIN_BACKOFF_MILLIS = 10_000;
    private static final long MAX_BACKOFF_MILLIS = 600_000;
    private static final int GAP_PER_PAUSE = 10;
    private static final long LONG_PAUSE_MILLIS = 3_000;
    private static final long LARGE_HEAP_BYTES = 1L << 30;
    private static final long NEVER = Long.MAX_VALUE;

    private record Measurement(long millis, double live, double level, long softReferences) {}

    /** The highest measurement since the live data last shrank. */
    private @Nullable Measurement peak;

    private int rises;
    /** The sum of the growth in consecutive measurements. */
    private double growthInARow;
    /** The pace of the last growth, as the time in which it would fill an empty heap. */
    private double lastMillisPerHeap;

    private boolean grewSoftly;
    private boolean softCache;
    private boolean longPause;
    private long fullCollections;
    private double trigger = SUSPICIOUS;
    private long notBefore = Long.MIN_VALUE;
    private long followUp = NEVER;
    private long backoffMillis = MIN_BACKOFF_MILLIS;
    private Optional<String> leak = Optional.empty();

    /** Takes the newest sample, and returns whether a histogram is needed now. */
    public boolean needsHistogram(HeapSample sample) {
        forgetIfShrunk(sample.level());
        trigger = Math.max(SUSPICIOUS, Math.min(trigger, sample.level() + STEP));
        if (sample.collector() == HeapSample.Collector.CONCURRENT || softCache || leak.isPresent()) {
            return false;
        }
        if (sample.level() < NEARLY_FULL) {
            fullCollections = sample.fullCollections();
        }
        // A long pause is only imposed on a JVM that has such pauses anyway.
        boolean affordable = !isExpensive(sample) || sample.fullCollections() > fullCollections;
        return affordable && sample.millis() >= notBefore && (sample.level() >= trigger || sample.millis() >= followUp);
    }

    /**
     * Takes the result of a histogram.
     *
     * @param histogram empty if the JVM did not answer
     * @param after the counters right afterwards
     * @param pauseMillis the duration of the command
     */
    public void measured(Optional<ClassHistogram> histogram, HeapSample after, long pauseMillis) {
        longPause = pauseMillis > LONG_PAUSE_MILLIS;
        fullCollections = after.fullCollections();
        OptionalLong next = histogram.isPresent() ? judge(measurement(histogram.get(), after)) : OptionalLong.empty();
        trigger = Math.max(SUSPICIOUS, after.level() + STEP);
        long gap = Math.max(MIN_GAP_MILLIS, GAP_PER_PAUSE * pauseMillis);
        if (next.isPresent()) {
            followUp = after.millis() + next.getAsLong();
            // A histogram shortly before the planned one would delay that one.
            notBefore = after.millis()
                    + Math.max(gap, next.getAsLong() <= 2 * MIN_BACKOFF_MILLIS ? next.getAsLong() : MIN_BACKOFF_MILLIS);
        } else {
            growthInARow = 0;
            followUp = NEVER;
            notBefore = after.millis() + Math.max(gap, backoffMillis);
            backoffMillis = Math.min(MAX_BACKOFF_MILLIS, 2 * backoffMillis);
        }
    }

    /** The evidence of a leak, from its detection until the heap shrinks. */
    public Optional<String> leak() {
        return leak;
    }

    /** The reason why a leak in this heap is detected late or not at all; otherwise empty. */
    public String limitation(HeapSample sample) {
        if (sample.collector() == HeapSample.Collector.CONCURRENT) {
            return "no early detection with this collector (expected: G1, Parallel or Serial)";
        }
        if (softCache) {
            return "no early detection, because soft references fill the heap; limit the size of that cache";
        }
        return isExpensive(sample) ? "early detection only after full collections, because the heap is large" : "";
    }

    private boolean isExpensive(HeapSample sample) {
        return longPause || sample.max() > LARGE_HEAP_BYTES;
    }

    private static Measurement measurement(ClassHistogram histogram, HeapSample after) {
        double live = (double) histogram.liveBytes() / after.max();
        double level =
                after.collector() == HeapSample.Collector.G1 ? Math.max(live, after.level() - NORMAL_WASTE) : live;
        return new Measurement(after.millis(), live, level, histogram.softReferences());
    }

    /** Returns the time until the next histogram; empty if the suspicion was unfounded. */
    private OptionalLong judge(Measurement now) {
        forgetIfShrunk(now.live());
        Measurement before = peak;
        if (before == null) {
            peak = now;
            boolean suspicious = now.level() >= SUSPICIOUS - NORMAL_WASTE && backoffMillis < MAX_BACKOFF_MILLIS;
            return suspicious ? OptionalLong.of(MIN_GAP_MILLIS) : OptionalLong.empty();
        }
        double growth = now.live() - before.live();
        if (growth < GROWTH) {
            return OptionalLong.empty();
        }
        peak = now;
        backoffMillis = MIN_BACKOFF_MILLIS;
        grewSoftly = (now.softReferences() - before.softReferences()) * SOFT_ENTRY >= growth;
        rises = grewSoftly ? 0 : rises + 1;

        long millis = now.millis() - before.millis();
        double millisPerHeap = millis / (growth * now.level() / now.live());
        boolean sustained = growthInARow > 0 && millisPerHeap <= 2 * lastMillisPerHeap;
        lastMillisPerHeap = millisPerHeap;
        growthInARow = grewSoftly ? 0 : growthInARow + growth;
        boolean fast = sustained && growthInARow >= NOISE && (1 - now.level()) * millisPerHeap <= HORIZON_MILLIS;
        if ((fast && now.level() >= NEARLY_FULL) || (rises >= SLOW_RISES && now.level() >= FULL)) {
            leak = Optional.of("live data grew from " + Math.round(100 * before.live()) + "% to "
                    + Math.round(100 * now.live()) + "% in " + millis / 1000 + " s");
        }
        // Aims slightly above the threshold, so that the next histogram can decide.
        return OptionalLong.of((long) (Math.max(STEP, NEARLY_FULL + GROWTH / 2 - now.level()) * millisPerHeap));
    }

    private void forgetIfShrunk(double level) {
        Measurement highest = peak;
        if (highest != null && level < highest.live() - SHRINKAGE) {
            // A cache that replaces its cleared references would look like a leak when it fills again.
            softCache |= grewSoftly;
            peak = null;
            rises = 0;
            growthInARow = 0;
            followUp = NEVER;
            leak = Optional.empty();
        }
    }
}
