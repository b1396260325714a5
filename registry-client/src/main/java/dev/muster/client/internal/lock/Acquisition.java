// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.lock.hold.AcquireParameters;
import dev.muster.client.internal.lock.hold.Attempt;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.hold.Hold;
import dev.muster.client.internal.lock.hold.LockContext;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call that waits for a lock, by the protocol that the cluster supports. Confined to the event loop. */
final class Acquisition implements Resumable {
    /**
     * The maximum length of one wait with the legacy protocol. After it, the waiter checks again whether the cluster has the lock
     * service.
     */
    static final Duration LONGEST_LEGACY_WAIT = Duration.ofMinutes(1);

    private final AcquireParameters parameters;
    private final LockContext client;
    private final RestartingLoop loop;
    private final LockProtocolSelector protocols;
    private final Set<HeldLock> held;
    private final CompletableFuture<MusterLock> result = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable Attempt attempt;
    private @Nullable HeldLock granted;

    /** Completes when the attempts have released everything in the registry that was not handed to the caller. */
    private CompletableFuture<?> undone = CompletableFuture.completedFuture(null);

    /** Creates an acquisition. It adds the acquired lock to {@code held}, the locks that closing the client has to release. */
    Acquisition(AcquireParameters parameters, LockContext client, LockProtocolSelector protocols, Set<HeldLock> held) {
        this.parameters = parameters;
        this.client = client;
        this.loop = client.loop();
        this.protocols = protocols;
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
        next();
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

    private void next() {
        if (result.isDone()) {
            return;
        }
        if (protocols.mayHaveService()) {
            run(protocols.service(parameters), this::serviceFailed);
        } else {
            AcquireParameters part = parameters.until(loop.nanoTime() + LONGEST_LEGACY_WAIT.toNanos());
            run(protocols.legacy(part), failure -> legacyFailed(part, failure));
        }
    }

    private void run(Attempt next, Consumer<Throwable> onFailure) {
        attempt = next;
        undone = undone.isDone() ? next.ended() : CompletableFuture.allOf(undone, next.ended());
        loop.whenDone(next.result(), (hold, failure) -> {
            if (hold != null) {
                handOver(hold);
            } else if (!result.isDone()) {
                onFailure.accept(Objects.requireNonNull(failure));
            }
        });
        next.start();
    }

    private void serviceFailed(Throwable failure) {
        if (Futures.hasReason(failure, Reason.UNSUPPORTED)) {
            protocols.serviceMissing();
            next();
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void legacyFailed(AcquireParameters part, Throwable failure) {
        boolean mayChange =
                Futures.hasReason(failure, Reason.CONFLICT) || Futures.hasReason(failure, Reason.UNAVAILABLE);
        if (mayChange && part.waitEnd() != parameters.waitEnd() && parameters.end() - loop.nanoTime() > 0) {
            next();
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void handOver(Hold hold) {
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
