// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Wakes long-polling requests when the state changes. All waiting requests share one future, so that the cost of a change does not depend
 * on their number. If no request waits, a change causes no work. Thread-safe.
 */
public final class ChangeNotifier {
    /** Several changes within this time wake the requests only once. */
    private static final long WINDOW_MILLIS = 100;
    /**
     * Waiting requests wake after this time even without a change, so that the shared future does not accumulate requests that have
     * ended.
     */
    private static final long MAX_WAIT_MILLIS = 5_000;

    private final AtomicReference<@Nullable CompletableFuture<Void>> next = new AtomicReference<>();

    /**
     * Completes soon after the next change, and at the latest after some seconds. To miss no change, call this before you read the
     * state.
     */
    public CompletableFuture<Void> next() {
        while (true) {
            CompletableFuture<Void> waiting = next.get();
            if (waiting != null && !waiting.isDone()) {
                return waiting;
            }
            CompletableFuture<Void> created = new CompletableFuture<>();
            if (next.compareAndSet(waiting, created)) {
                return created.completeOnTimeout(null, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Signals that the state of the node has changed. Does not block. */
    public void onChange() {
        CompletableFuture<Void> waiting = next.get();
        if (waiting != null && next.compareAndSet(waiting, null)) {
            var _ = waiting.completeOnTimeout(null, WINDOW_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
