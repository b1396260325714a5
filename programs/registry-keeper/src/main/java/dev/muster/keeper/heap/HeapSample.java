// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.heap;

import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The state of a heap according to the performance counters. Immutable.
 *
 * @param millis the time on a monotonic clock
 * @param max the maximum size of the heap in bytes
 * @param retained the bytes that have survived a collection, which may include garbage
 * @param exhausted whether the heap has almost no room for new objects
 * @param fullCollections the number of full collections that have begun
 * @param pauseMillis the total duration of all finished pauses
 */
public record HeapSample(
        long millis,
        Collector collector,
        long max,
        long retained,
        boolean exhausted,
        long fullCollections,
        long pauseMillis) {
    private static final double FULL = 0.9;
    private static final double LITTLE_ALLOCATION = 0.05;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long KIB = 1024;

    /** The families of collectors whose counters differ in meaning. */
    public enum Collector {
        /** Each generation can take the whole heap. */
        G1,
        /** Serial and Parallel: live data stays in eden when the old generation is full. */
        FIXED_GENERATIONS,
        /** ZGC and Shenandoah: a heap that is full of garbage is normal, and pauses are always short. */
        CONCURRENT
    }

    /**
     * Interprets the counters; empty if they describe no heap.
     *
     * @param counters gives a counter by its name after {@code sun.gc.}, or 0
     */
    public static Optional<HeapSample> of(long millis, String policy, ToLongFunction<String> counters) {
        Collector collector = switch (policy) {
            case "GarbageFirst" -> Collector.G1;
            case "Copy:MSC", "ParScav:MSC" -> Collector.FIXED_GENERATIONS;
            default -> Collector.CONCURRENT;
        };
        // Round down, because G1 adds a few bytes to each capacity.
        long oldMax = counters.applyAsLong("generation.1.maxCapacity") / KIB * KIB;
        long old = counters.applyAsLong("generation.1.space.0.used");
        long eden = counters.applyAsLong("generation.0.space.0.used");
        long survivors =
                counters.applyAsLong("generation.0.space.1.used") + counters.applyAsLong("generation.0.space.2.used");
        long max = oldMax
                + (collector == Collector.FIXED_GENERATIONS ? counters.applyAsLong("generation.0.maxCapacity") : 0);
        long retained = old
                + survivors
                + switch (collector) {
                    case G1 -> 0;
                    case FIXED_GENERATIONS -> old >= FULL * oldMax ? eden : 0;
                    case CONCURRENT -> eden;
                };
        // Eden is full at each collection. The allocation between the last two collections shows how much was free.
        long allocated = counters.applyAsLong("tlab.alloc") * Long.BYTES;
        // tlab.alloc keeps its old value if nothing was allocated, so it misses a completely full heap. With the Serial
        // collector, that case is recognized by live data in a survivor space.
        boolean littleFreed = allocated < LITTLE_ALLOCATION * max || (policy.equals("Copy:MSC") && survivors > 0);
        boolean exhausted = switch (collector) {
            case G1 -> retained >= FULL * max;
            case FIXED_GENERATIONS ->
                littleFreed && retained >= FULL * (oldMax + counters.applyAsLong("generation.0.space.0.capacity"));
            case CONCURRENT -> false;
        };
        long pauses = counters.applyAsLong("collector.0.time")
                + counters.applyAsLong("collector.1.time")
                + counters.applyAsLong("collector.2.time");
        long full = counters.applyAsLong("collector.1.invocations");
        return max <= 0
                ? Optional.empty()
                : Optional.of(
                        new HeapSample(millis, collector, max, retained, exhausted, full, pauses / NANOS_PER_MILLI));
    }

    /** The retained part of the heap, from 0 to 1. */
    double level() {
        return (double) retained / max;
    }
}
