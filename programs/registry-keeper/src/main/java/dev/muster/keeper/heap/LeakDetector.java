// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether live data is about to fill a heap. The JVM's performance counters cannot tell live data from old
 * garbage or soft references, so they only determine when a class histogram is worth its pause. The histograms decide.
 * All levels are fractions of the maximum heap size. Not thread-safe.
 *
 * <p>While the data does not grow, the interval between histograms doubles, up to ten minutes. Under load, a histogram
 * includes a few percent of garbage. A cache with more than 2% of the heap behind each soft reference looks like a
 * leak. A leak beside a cache that fills the heap with soft references is detected only when it causes an
 * OutOfMemoryError.
 */
public final class LeakDetector {
    private static final double SUSPICIOUS = 0.65;
    /**
     * The heap usage from which a fast leak is reported. For a leak that fills the heap in two minutes, this leaves
     * 20 s until the error, even if G1 fails at 91%, as it may with large objects.
     */
    private static final double NEARLY_FULL = 0.77;

    /**
     * The level from which a leak is certain. Below it, the growth may be a cache that fills quickly and levels off at
     * 85%.
     */
    private static final double BEYOND_CACHES = 0.88;

    private static final double FULL = 0.90;
    /**
     * The fraction of the heap that G1 normally wastes in gaps between objects. Only waste beyond this is counted as
     * live data.
     */
    private static final double NORMAL_WASTE = 0.05;

    private static final double GROWTH = 0.01;
    private static final double STEP = 0.02;
    private static final double SHRINKAGE = 0.05;
    /** The largest fraction of the heap that one soft reference is assumed to hold. */
    private static final double SOFT_ENTRY = 0.02;

    /** Two measurements of a steady heap under load differ by less than this. */
    private static final double NOISE = 0.05;

    private static final int SLOW_RISES = 3;
    /**
     * How many measurements with growth that new soft references can explain are tolerated for each one with growth
     * that they cannot explain, when deciding on a slow leak. Some must be tolerated, because the number of soft
     * references varies even without a cache, and so rises in about half of the measurements.
     */
    private static final int MAX_SOFT_RISES_PER_RISE = 2;

    private static final long HORIZON_MILLIS = 120_000;
    private static final long MIN_GAP_MILLIS = 4_000;
    private static final long MIN_BACKOFF_MILLIS = 10_000;
    private static final long MAX_BACKOFF_MILLIS = 600_000;
    private static final int GAP_PER_PAUSE = 10;
    /**
     * Minimum interval between histograms, as a multiple of the last pause, while the pauses are long (see
     * {@link PauseLimit}) and the live data grows. With a longer interval, a leak could fill the heap before the next
     * histogram.
     */
    private static final int GAP_PER_LIMITED_PAUSE = 2;

    private static final long NEVER = Long.MAX_VALUE;

    /**
     * Live data that is about to fill the heap.
     *
     * @param mayLevelOff whether it could still be a cache that fits
     */
    public record Leak(String evidence, boolean mayLevelOff) {}

    private record Measurement(long millis, double live, double level, long softReferences) {}

    private final PauseLimit pauses = new PauseLimit();

    /** The highest measurement since the live data last shrank. */
    private @Nullable Measurement peak;

    /** The number of measurements with growth that new soft references cannot explain. */
    private int rises;
    /** The number of measurements with growth that new soft references can explain. */
    private int softRises;

    private int risesInARow;
    /** The sum of the growth in consecutive measurements. */
    private double growthInARow;
    /** The pace of the last growth, as the time in which it would fill an empty heap. */
    private double lastMillisPerHeap;

    private boolean grewSoftly;
    private boolean softCache;
    private long fullCollections;
    private double trigger = SUSPICIOUS;
    private long notBefore = Long.MIN_VALUE;
    private long followUp = NEVER;
    private long backoffMillis = MIN_BACKOFF_MILLIS;
    private Optional<Leak> leak = Optional.empty();

    /** Takes the newest sample, and returns whether a histogram is needed now. */
    public boolean needsHistogram(HeapSample sample) {
        pauses.add(sample);
        forgetIfShrunk(sample.level());
        trigger = Math.max(SUSPICIOUS, Math.min(trigger, sample.level() + STEP));
        boolean isCertain = leak.filter(found -> !found.mayLevelOff()).isPresent();
        if (sample.collector() == HeapSample.Collector.CONCURRENT || softCache || isCertain) {
            return false;
        }
        if (sample.level() < NEARLY_FULL) {
            fullCollections = sample.fullCollections();
        }
        boolean due = sample.millis() >= followUp;
        // Also allow a histogram if the JVM has run a full collection by itself, because such a JVM has long pauses
        // anyway.
        boolean affordable = pauses.allows(sample, due) || sample.fullCollections() > fullCollections;
        return affordable && sample.millis() >= notBefore && (sample.level() >= trigger || due);
    }

    /**
     * Takes the result of a histogram.
     *
     * @param histogram empty if the JVM did not answer
     * @param after the counters right afterwards
     * @param pauseMillis the duration of the command
     */
    public void measured(Optional<ClassHistogram> histogram, HeapSample after, long pauseMillis) {
        fullCollections = after.fullCollections();
        Optional<Measurement> now = histogram.map(found -> measurement(found, after));
        double step = pauses.applies(after) ? PauseLimit.STEP : STEP;
        OptionalLong next = now.isPresent() ? judge(now.get(), step) : OptionalLong.empty();
        pauses.measured(now.map(Measurement::live).orElse(0.0), grewSoftly, pauseMillis);
        trigger = Math.max(SUSPICIOUS, after.level() + STEP);
        int gapPerPause = next.isPresent() && pauses.applies(after) ? GAP_PER_LIMITED_PAUSE : GAP_PER_PAUSE;
        long gap = Math.max(MIN_GAP_MILLIS, gapPerPause * pauseMillis);
        if (next.isPresent()) {
            followUp = after.millis() + next.getAsLong();
            // Allow no histogram shortly before the planned one, because it would delay that one.
            notBefore = after.millis()
                    + Math.max(gap, next.getAsLong() <= 2 * MIN_BACKOFF_MILLIS ? next.getAsLong() : MIN_BACKOFF_MILLIS);
        } else {
            growthInARow = 0;
            followUp = NEVER;
            notBefore = after.millis() + Math.max(gap, backoffMillis);
            backoffMillis = Math.min(MAX_BACKOFF_MILLIS, 2 * backoffMillis);
        }
    }

    /**
     * The detected leak, if any. It is withdrawn when the heap usage shrinks, or when growth that could be a filling
     * cache has slowed down.
     */
    public Optional<Leak> leak() {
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
        return pauses.forbidsAll(sample)
                ? "early detection only after full collections, because measuring this heap takes too long"
                : "";
    }

    private static Measurement measurement(ClassHistogram histogram, HeapSample after) {
        double live = (double) histogram.liveBytes() / after.max();
        double level =
                after.collector() == HeapSample.Collector.G1 ? Math.max(live, after.level() - NORMAL_WASTE) : live;
        return new Measurement(after.millis(), live, level, histogram.softReferences());
    }

    /**
     * Updates the leak detection with a new measurement, and returns the milliseconds until the next histogram; empty
     * if the live data has not grown. The delay is at least the time in which the data would grow by {@code step}.
     */
    private OptionalLong judge(Measurement now, double step) {
        forgetIfShrunk(now.live());
        Measurement before = peak;
        if (before == null) {
            peak = now;
            boolean suspicious = now.level() >= SUSPICIOUS - NORMAL_WASTE && backoffMillis < MAX_BACKOFF_MILLIS;
            return suspicious ? OptionalLong.of(MIN_GAP_MILLIS) : OptionalLong.empty();
        }
        double growth = now.live() - before.live();
        boolean wasSuspected = leak.isPresent();
        leak = Optional.empty();
        if (growth < GROWTH) {
            return OptionalLong.empty();
        }
        peak = now;
        backoffMillis = MIN_BACKOFF_MILLIS;
        grewSoftly = (now.softReferences() - before.softReferences()) * SOFT_ENTRY >= growth;
        if (grewSoftly) {
            softRises++;
            risesInARow = 0;
        } else {
            rises++;
            risesInARow++;
        }

        long millis = now.millis() - before.millis();
        double millisPerHeap = millis / (growth * now.level() / now.live());
        boolean sustained = growthInARow > 0 && millisPerHeap <= 2 * lastMillisPerHeap;
        lastMillisPerHeap = millisPerHeap;
        growthInARow = grewSoftly ? 0 : growthInARow + growth;
        boolean fast = sustained && growthInARow >= NOISE && (1 - now.level()) * millisPerHeap <= HORIZON_MILLIS;
        if ((fast && now.level() >= NEARLY_FULL)
                || (wasSuspected && !grewSoftly && now.level() >= BEYOND_CACHES)
                || (keepsRising() && now.level() >= FULL)) {
            leak = Optional.of(new Leak(
                    "live data grew from " + Math.round(100 * before.live()) + "% to " + Math.round(100 * now.live())
                            + "% in " + millis / 1000 + " s",
                    now.level() < BEYOND_CACHES));
        }
        // Aims slightly above the threshold, so that the next histogram can decide.
        double threshold = leak.isPresent() ? BEYOND_CACHES : NEARLY_FULL;
        return OptionalLong.of((long) (Math.max(step, threshold + GROWTH / 2 - now.level()) * millisPerHeap));
    }

    private boolean keepsRising() {
        return risesInARow >= SLOW_RISES
                || (!grewSoftly && rises >= SLOW_RISES && softRises <= MAX_SOFT_RISES_PER_RISE * rises);
    }

    private void forgetIfShrunk(double level) {
        Measurement highest = peak;
        if (highest != null && level < highest.live() - SHRINKAGE) {
            // Stop early detection after growth by soft references: such a cache would look like a leak when it
            // refills.
            softCache |= grewSoftly;
            peak = null;
            rises = 0;
            softRises = 0;
            risesInARow = 0;
            growthInARow = 0;
            followUp = NEVER;
            leak = Optional.empty();
        }
    }
}
