// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One call that waits for a lock, and hands it to the caller or releases it. Confined to the event loop. */
final class Acquisition implements Resumable {
    private final AcquireParameters parameters;
    private final LockContext client;
    private final RestartingLoop loop;
    private final Supplier<UUID> contenders;
    private final Set<HeldLock> held;
    private final CompletableFuture<MusterLock> result = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable QueuedAttempt attempt;
    private @Nullable HeldLock granted;

    /** Completes when the attempt has released everything in the registry that was not handed to the caller. */
    private CompletableFuture<?> undone = CompletableFuture.completedFuture(null);

    /** Creates an acquisition. It adds the acquired lock to {@code held}, the locks that closing the client has to release. */
    Acquisition(AcquireParameters parameters, LockContext client, Supplier<UUID> contenders, Set<HeldLock> held) {
        this.parameters = parameters;
        this.client = client;
        this.loop = client.loop();
        this.contenders = contenders;
        this.held = held;
    }

    /** Returns the lock, or a {@code MusterException}. Completing the future aborts the acquisition. Thread-safe. */
    CompletableFuture<MusterLock> result() {
        return result;
    }

    /** Completes when the call has a result, and has released everything in the registry that was not handed to the caller. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    void start() {
        loop.add(this);
        loop.whenDone(result, (lock, failure) -> loop.execute(this::finished));
        if (result.isDone()) {
            return;
        }
        attempt = new QueuedAttempt(parameters, contenders.get().toString(), client);
        undone = attempt.ended();
        loop.whenDone(attempt.result(), (hold, failure) -> {
            if (hold != null) {
                handOver(hold);
            } else {
                result.completeExceptionally(Objects.requireNonNull(failure));
            }
        });
        attempt.start();
    }

    /** Ends the call, and releases what the caller has not received. */
    @Override
    public void resume(MusterException cause) {
        result.completeExceptionally(cause);
        if (granted != null && result.isCompletedExceptionally()) {
            var unused = granted.closeAsync();
        } else if (granted == null && attempt != null) {
            attempt.abort();
        }
        end();
    }

    private void handOver(GrantedHold hold) {
        HeldLock lock = new HeldLock(parameters.name(), parameters.ttl(), hold, client, held::remove);
        granted = lock;
        held.add(lock);
        loop.add(lock);
        boolean received = result.complete(lock);
        lock.start();
        if (!received) {
            undone = CompletableFuture.allOf(undone, lock.closeAsync());
        }
    }

    private void finished() {
        if (attempt != null) {
            attempt.result().cancel(false);
        }
        loop.whenDone(undone, (nothing, failure) -> end());
    }

    private void end() {
        ended.complete(null);
        loop.remove(this);
    }
}
