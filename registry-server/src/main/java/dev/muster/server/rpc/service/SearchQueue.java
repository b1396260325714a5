// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the number of concurrent searches in the event log or in all instances, because the size of a result is not
 * known in advance. All searches share one thread, so the limit costs no throughput. Thread-safe.
 */
final class SearchQueue {
    static final int MAX_WAITING = 64;

    private final int maxRunning;

    // This object guards the following fields.

    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int running;

    SearchQueue(int maxRunning) {
        this.maxRunning = maxRunning;
    }

    /** Starts the search when it is its turn, unless its call has ended by then. */
    <T> CompletableFuture<T> run(Context call, Supplier<CompletableFuture<T>> search) {
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ = enter().thenCompose(turn -> call.isCancelled()
                        ? CompletableFuture.<T>failedFuture(
                                ReplicaException.of(Reason.REASON_UNAVAILABLE, "the call has ended"))
                        : search.get())
                .whenComplete((found, failure) -> {
                    if (failure == null) {
                        result.complete(found);
                    } else {
                        result.completeExceptionally(failure);
                    }
                    leave().ifPresent(next -> next.complete(null));
                });
        return result;
    }

    private synchronized CompletableFuture<Void> enter() {
        if (running < maxRunning) {
            running++;
            return CompletableFuture.completedFuture(null);
        }
        if (waiting.size() == MAX_WAITING) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE, MAX_WAITING + " searches already wait at this node; try again");
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        waiting.add(turn);
        return turn;
    }

    /** Releases the slot of a finished search. Returns the future that starts the next waiting one, if any. */
    private synchronized Optional<CompletableFuture<Void>> leave() {
        if (waiting.isEmpty()) {
            running--;
        }
        return Optional.ofNullable(waiting.poll());
    }
}
