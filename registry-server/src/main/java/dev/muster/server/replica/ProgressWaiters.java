// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Completes futures when the applied state reaches a revision or a log index. Thread-safe; the futures complete on the
 * apply thread.
 */
public final class ProgressWaiters {
    private record Waiter(long target, CompletableFuture<Void> done) {}

    private final LongSupplier progress;
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::target));
    private volatile long lowest = Long.MAX_VALUE;

    /** {@code progress} returns the revision or index that is reached. */
    public ProgressWaiters(LongSupplier progress) {
        this.progress = progress;
    }

    /** Completes when the target is reached. A cancelled or timed-out future is forgotten. */
    public CompletableFuture<Void> await(long target) {
        if (progress.getAsLong() >= target) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(target, new CompletableFuture<>());
        synchronized (this) {
            waiters.add(waiter);
            lowest = waiters.element().target;
        }
        // A cancelled or timed-out waiter is removed.
        var _ = waiter.done.whenComplete((reached, failure) -> {
            if (failure != null) {
                remove(waiter);
            }
        });
        // The target may have been reached after the first check and before the waiter was added.
        onProgress(progress.getAsLong());
        return waiter.done;
    }

    private synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
        lowest = waiters.isEmpty() ? Long.MAX_VALUE : waiters.element().target;
    }

    synchronized int size() {
        return waiters.size();
    }

    /** Completes all futures up to this revision or index. */
    public void onProgress(long reached) {
        if (reached < lowest) {
            return;
        }
        List<CompletableFuture<Void>> ready = new ArrayList<>();
        synchronized (this) {
            while (!waiters.isEmpty() && waiters.element().target <= reached) {
                ready.add(waiters.remove().done);
            }
            lowest = waiters.isEmpty() ? Long.MAX_VALUE : waiters.element().target;
        }
        ready.forEach(done -> done.complete(null));
    }
}
