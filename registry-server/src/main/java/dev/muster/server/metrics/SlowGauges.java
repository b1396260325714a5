// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects gauges that are slow to compute: the computation takes long in a large registry, and its first run reads files. Only
 * one computation runs at a time. A scrape waits for it only briefly, and otherwise shows the previous result. Thread-safe.
 *
 * @param <T> the result of a computation
 */
final class SlowGauges<T> implements MultiCollector {
    static final Duration MAX_AGE = Duration.ofMinutes(5);

    private static final Duration MAX_WAIT = Duration.ofMillis(200);

    private record Count(MetricSnapshots gauges, long begun) {}

    private final Supplier<CompletableFuture<T>> counter;
    private final Function<@Nullable T, MetricSnapshots> gauges;
    private final LongSupplier nanos;

    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private volatile @Nullable Count last;

    /**
     * Creates the collector.
     *
     * @param counter starts a computation
     * @param gauges converts a result to gauges; it gets null if there is no recent result
     * @param nanos a monotonic clock
     */
    SlowGauges(
            Supplier<CompletableFuture<T>> counter, Function<@Nullable T, MetricSnapshots> gauges, LongSupplier nanos) {
        this.counter = counter;
        this.gauges = gauges;
        this.nanos = nanos;
    }

    @Override
    public synchronized MetricSnapshots collect() {
        if (running.isDone()) {
            count();
        }
        Count known = last;
        return known == null || nanos.getAsLong() - known.begun() > MAX_AGE.toNanos()
                ? gauges.apply(null)
                : known.gauges();
    }

    private void count() {
        long begun = nanos.getAsLong();
        running = counter.get().thenAccept(counted -> last = new Count(gauges.apply(counted), begun));
        try {
            running.get(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The previous count stays, until it is too old.
        }
    }
}
