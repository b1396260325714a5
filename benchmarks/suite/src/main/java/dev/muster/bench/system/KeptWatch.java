// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The watch of one of many {@link Clients}, which is opened again on demand after it has ended. Thread-safe. */
public abstract class KeptWatch {
    /** For a client that watches nothing. */
    public static final KeptWatch NONE = new KeptWatch() {
        @Override
        protected void subscribe() {
            activated();
        }
    };

    private final AtomicReference<@Nullable CompletableFuture<Void>> active = new AtomicReference<>();

    /** Subscribes unless the watch is open. The result completes when it is active, and fails if it ends before. */
    public final CompletableFuture<Void> open() {
        CompletableFuture<Void> created = new CompletableFuture<>();
        CompletableFuture<Void> existing = active.compareAndExchange(null, created);
        if (existing != null) {
            return existing;
        }
        subscribe();
        return created;
    }

    /** Sends the request for the watch. Its outcome is a call of {@link #activated} or {@link #ended}. */
    protected abstract void subscribe();

    /** The node has confirmed the watch. */
    protected final void activated() {
        CompletableFuture<Void> current = active.get();
        if (current != null) {
            current.complete(null);
        }
    }

    /** The watch has ended. */
    protected final void ended(Throwable cause) {
        CompletableFuture<Void> current = active.getAndSet(null);
        if (current != null) {
            current.completeExceptionally(cause);
        }
    }
}
