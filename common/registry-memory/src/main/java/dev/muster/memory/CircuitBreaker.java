// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import dev.muster.core.Quota;
import dev.muster.memory.MemoryMeter.Usage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Protects the node from running out of memory when the estimates of the {@link MemoryBudget} are too low. The breaker opens when the
 * live heap or the direct memory nears its limit. While it is open, the budget refuses large reservations, and the largest waiting calls
 * are evicted. One thread calls {@link #check}; the other methods are thread-safe.
 *
 * <p>A young collection leaves old garbage behind, and an idle JVM does not collect at all. So the breaker asks for a full collection
 * before it opens, and to learn when it can close. Full collections pause the node, so their rate is limited. Until the next one is
 * allowed, the breaker relies on the current measurement.
 *
 * <p>The thresholds depend on the size of the heap. Up to 200 MiB, the breaker opens at 80 %, is critical at 90 %, and closes below 75 %.
 * With 256 MiB, these levels are 216, 236 and 206 MiB. From 400 MiB on, they are 90 %, 95 % and 87.5 %. Only the heap, not the direct
 * memory, can be critical; the node then admits only 1 MB of further connections, watches and waiters.
 *
 * <p>The breaker stays closed if the full collection brings the heap below the level at which it closes. Between two collections, garbage
 * alone can open it for some seconds. While it is open, the cached overview of all hosts and services is dropped, a session with many
 * requests is slowed down, and a watch with a long list waits.
 */
public final class CircuitBreaker {
    static final Duration MIN_OPEN = Duration.ofSeconds(1);
    static final Duration MAX_COLLECTION_INTERVAL = Duration.ofSeconds(30);

    /** The minimum time between two full collections, as a multiple of the pause that the last one caused. */
    private static final int RUN_TIME_PER_PAUSE = 10;

    /**
     * The free heap that a small heap should keep, up to a fifth of its size: for the young generation, and for the
     * requests that arrive until the next check.
     */
    private static final long MIN_HEADROOM_BYTES = 40L << 20;

    private final MemoryMeter meter;
    private final MemoryBudget budget;
    private final LongSupplier nanos;
    private final Consumer<String> report;
    private final AtomicLong trips = new AtomicLong();

    /** Why the breaker is open; empty while it is closed. */
    private volatile String cause = "";

    private long openedAt;
    private long nextCollection;
    private long heapAtEviction;

    /** {@code nanos} is a monotonic clock. {@code report} gets a sentence whenever the breaker opens or closes. */
    public CircuitBreaker(MemoryMeter meter, MemoryBudget budget, LongSupplier nanos, Consumer<String> report) {
        this.meter = meter;
        this.budget = budget;
        this.nanos = nanos;
        this.report = report;
        this.nextCollection = nanos.getAsLong();
    }

    /**
     * Measures the heap and the direct memory, opens or closes the breaker, and sheds load if necessary. Should run after each garbage
     * collection, and several times a second.
     */
    public void check() {
        Level heap = new Level(meter.heap());
        boolean collects = needsCollection(heap);
        if (collects) {
            collect();
            heap = new Level(meter.heap());
        }
        Level direct = new Level(meter.direct());
        boolean lacksHeap = (isOpen() || collects) ? !heap.hasRoom() : heap.isHigh();
        boolean lacksDirect = isOpen() ? !direct.hasRoom() : direct.isHigh();
        if (lacksHeap || lacksDirect) {
            budget.setPressure(heap.isCritical() ? Pressure.CRITICAL : Pressure.HIGH);
            if (!isOpen()) {
                open(lacksHeap ? "its heap was " + heap.describe() : "its direct memory was " + direct.describe());
            }
            // The heap shows the effect of an eviction only after a collection. So evict again only after a full
            // collection, or if the heap has kept growing.
            if (lacksHeap && (collects || heap.used() > heapAtEviction + heap.headroom() / 4)) {
                heapAtEviction = heap.used();
                budget.shed(heap.excess());
            } else if (lacksDirect) {
                budget.shed(direct.excess());
            }
        } else if (isOpen() && nanos.getAsLong() - openedAt >= MIN_OPEN.toNanos()) {
            close();
        } else if (isOpen()) {
            budget.setPressure(Pressure.HIGH);
        }
    }

    /**
     * Whether to run a full collection now. Reaching the critical level always triggers one, because garbage must never
     * keep new connections out.
     */
    private boolean needsCollection(Level heap) {
        if (heap.isCritical() && budget.pressure() != Pressure.CRITICAL) {
            return true;
        }
        return (isOpen() ? !heap.hasRoom() : heap.isHigh()) && nanos.getAsLong() - nextCollection >= 0;
    }

    /**
     * Runs a full collection and sets the earliest time of the next one. The backoff grows while the breaker is open,
     * because a further collection becomes less likely to free memory.
     */
    private void collect() {
        long start = nanos.getAsLong();
        meter.collect();
        long end = nanos.getAsLong();
        long backoff = isOpen() ? Math.min((end - openedAt) / 2, MAX_COLLECTION_INTERVAL.toNanos()) : 0;
        nextCollection = end + Math.max(Math.max(MIN_OPEN.toNanos(), backoff), RUN_TIME_PER_PAUSE * (end - start));
    }

    private void open(String why) {
        cause = why;
        openedAt = nanos.getAsLong();
        heapAtEviction = 0;
        trips.incrementAndGet();
        warning().ifPresent(report);
    }

    private void close() {
        cause = "";
        budget.setPressure(Pressure.NONE);
        report.accept("its memory circuit breaker has closed after "
                + Duration.ofNanos(nanos.getAsLong() - openedAt).toSeconds() + " s");
    }

    public boolean isOpen() {
        return !cause.isEmpty();
    }

    /** How often the breaker has opened. */
    public long trips() {
        return trips.get();
    }

    /** A sentence for the status of the node, while the breaker is open. */
    public Optional<String> warning() {
        String why = cause;
        return why.isEmpty()
                ? Optional.empty()
                : Optional.of("its memory circuit breaker is open, because " + why + ": the node refuses large"
                        + " requests and reads, and ends the largest waiting calls; if this recurs, raise MUSTER_HEAP");
    }

    /**
     * Compares a measurement with the thresholds. The required headroom is at least a tenth of the limit, because the G1 collector plans
     * to leave that much of the heap free.
     */
    private record Level(Usage usage) {
        long used() {
            return usage.usedBytes();
        }

        long free() {
            return usage.limitBytes() - used();
        }

        long headroom() {
            return Math.max(usage.limitBytes() / 10, Math.min(MIN_HEADROOM_BYTES, usage.limitBytes() / 5));
        }

        boolean hasRoom() {
            return free() > headroom() + headroom() / 4;
        }

        boolean isHigh() {
            return free() <= headroom();
        }

        boolean isCritical() {
            return free() <= headroom() / 2;
        }

        /** The number of bytes to free so that the breaker does not open again at once. */
        long excess() {
            return 2 * headroom() - free();
        }

        String describe() {
            return used() * 100 / usage.limitBytes() + " % full (" + Quota.text(used()) + " of "
                    + Quota.text(usage.limitBytes()) + ")";
        }
    }
}
