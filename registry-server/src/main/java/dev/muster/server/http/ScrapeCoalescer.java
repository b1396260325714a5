// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.server.metrics.MetricsFormat;
import dev.muster.server.metrics.MetricsPage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Renders one page of metrics for all requests that wait for it, so that a crowd of callers cannot delay a scrape beyond
 * its timeout. No page is older than its request. Thread-safe.
 */
final class ScrapeCoalescer {
    private final MetricsPage metrics;
    private final Executor renderer;

    /** The pages whose rendering is queued but has not started. */
    private final Map<MetricsFormat, CompletableFuture<MetricsPage.Page>> waiting = new HashMap<>();

    /** {@code renderer} runs its tasks on another thread. */
    ScrapeCoalescer(MetricsPage metrics, Executor renderer) {
        this.metrics = metrics;
        this.renderer = renderer;
    }

    /**
     * Returns the next page whose rendering starts after this call. The caller may cancel the future without affecting other
     * callers.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the queue of the renderer is full
     */
    synchronized CompletableFuture<MetricsPage.Page> next(MetricsFormat format) {
        return waiting.computeIfAbsent(format, key -> CompletableFuture.supplyAsync(() -> render(key), renderer))
                .copy();
    }

    private MetricsPage.Page render(MetricsFormat format) {
        synchronized (this) {
            var _ = waiting.remove(format);
        }
        return metrics.render(format);
    }
}
