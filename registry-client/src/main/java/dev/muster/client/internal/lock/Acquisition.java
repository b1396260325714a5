// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.lock.hold.AcquireParameters;
import dev.muster.client.internal.lock.hold.Attempt;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.hold.Hold;
import dev.muster.client.internal.lock.hold.LockContext;
import dev.muster.client.internal.loop.Futures;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call that waits for a lock, by the protocol that the cluster supports. Confined to the event loop. */
final class Acquisition {
    /** After this time a waiter asks again whether the cluster has the service for locks. */
    static final Duration LONGEST_LEGACY_WAIT = Duration.ofMinutes(1);

    private final AcquireParameters parameters;
    private final LockContext client;
    private final Protocols protocols;
    private final Set<HeldLock> held;
    private final CompletableFuture<MusterLock> result = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable Attempt attempt;

    /** Completes when nothing is left in the registry that the caller has not received. */
    private CompletableFuture<?> undone = CompletableFuture.completedFuture(null);

    /** {@code held} contains the acquired lock while closing the client has to release it. */
    Acquisition(AcquireParameters parameters, LockContext client, Protocols protocols, Set<HeldLock> held) {
        this.parameters = parameters;
        this.client = client;
        this.protocols = protocols;
        this.held = held;
    }

    /** The lock, or a {@code MusterException}. Completing the result gives up. Thread-safe. */
    CompletableFuture<MusterLock> result() {
        return result;
    }

    /** Completes when the call has a result, and has left nothing else in the registry. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    void start() {
        Futures.whenDone(result, (lock, failure) -> client.loop().execute(this::finished));
        next();
    }

    private void next() {
        if (result.isDone()) {
            return;
        }
        if (protocols.mayHaveService()) {
            run(protocols.service(parameters), this::serviceFailed);
        } else {
            AcquireParameters part = parameters.until(client.loop().nanoTime() + LONGEST_LEGACY_WAIT.toNanos());
            run(protocols.legacy(part), failure -> legacyFailed(part, failure));
        }
    }

    private void run(Attempt next, Consumer<Throwable> onFailure) {
        attempt = next;
        undone = undone.isDone() ? next.ended() : CompletableFuture.allOf(undone, next.ended());
        Futures.whenDone(next.result(), (hold, failure) -> {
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
        if (mayChange
                && part.waitEnd() != parameters.waitEnd()
                && parameters.end() - client.loop().nanoTime() > 0) {
            next();
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void handOver(Hold hold) {
        HeldLock lock = new HeldLock(parameters.name(), parameters.ttl(), hold, client, held::remove);
        held.add(lock);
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
        Futures.whenDone(undone, (nothing, failure) -> ended.complete(null));
    }
}
