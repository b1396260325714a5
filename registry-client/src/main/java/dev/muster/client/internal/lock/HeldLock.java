// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import dev.muster.client.Subscription;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Listeners;
import dev.muster.client.internal.loop.PendingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import dev.muster.client.internal.mapping.ErrorMapper;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock that this process holds: renews it, tracks its expiry, and notifies the loss listeners. Each answer of the registry says
 * until when nobody else gets the lock, counted on the monotonic clock from the moment at which its request was <em>sent</em>. This
 * class counts the lock as lost a third of the ttl earlier. The holder has that third to finish its work, so a lock that is lost in
 * this way is not released sooner.
 *
 * <p>A lock that was taken away is released when the application closes it, because that lets the next holder begin.
 *
 * <p>The methods of {@link MusterLock} and their asynchronous forms are thread-safe, the rest is confined to the event loop.
 */
public final class HeldLock implements MusterLock, Resumable {
    private static final Logger LOG = LoggerFactory.getLogger(HeldLock.class);

    /** Renewals in one ttl. */
    private static final int RENEWALS = 6;

    /** The pause before a renewal or a change of the expiry time is retried. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final String name;
    private final Duration ttl;
    private final GrantedHold hold;
    private final LockContext client;
    private final RestartingLoop loop;
    private final Listeners<MusterLock> lossListeners;
    private final Consumer<HeldLock> onEnd;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** The lock is certainly held before this time of the loop's clock. */
    private volatile long heldUntil;

    private volatile boolean ended;
    private volatile boolean lost;
    private volatile boolean closed;
    private boolean isTakenAway;

    /** The operation that completes {@link #released}; null before it has begun. */
    private @Nullable Supplier<CompletableFuture<Void>> ending;

    /** The time of the loop's clock until which the lock is kept; null while it is renewed instead. */
    private @Nullable Long keptUntil;

    /** Completes when all requested changes of the expiry time ("moves") have finished. */
    private CompletableFuture<Void> moves = CompletableFuture.completedFuture(null);

    private EventLoop.Timer expiry = EventLoop.Timer.NONE;
    private EventLoop.Timer nextRenewal = EventLoop.Timer.NONE;
    private EventLoop.Timer nextMove = EventLoop.Timer.NONE;

    /**
     * Creates a lock, which {@link #start} begins to hold.
     *
     * @param onEnd called when closing the client has nothing left to do for the lock
     */
    HeldLock(String name, Duration ttl, GrantedHold hold, LockContext client, Consumer<HeldLock> onEnd) {
        this.name = name;
        this.ttl = ttl;
        this.hold = hold;
        this.client = client;
        this.loop = client.loop();
        this.lossListeners = Listeners.ofEvent(loop::submit, task -> loop.runOnNewWorker("muster-lock-" + name, task));
        this.onEnd = onEnd;
        this.heldUntil = heldUntil(hold.grantedUntil(), ttl);
    }

    /** Returns whether a newly granted lock would still count as held at {@code now}. It does not if the grant arrived too late. */
    static boolean isUsable(GrantedHold hold, Duration ttl, long now) {
        return heldUntil(hold.grantedUntil(), ttl) - now > 0;
    }

    /**
     * Returns the time until which this process counts a lock as held: a third of the ttl before {@code safeUntil}, the earliest time at
     * which another process can get the lock.
     */
    private static long heldUntil(long safeUntil, Duration ttl) {
        return safeUntil - ttl.toNanos() / 3;
    }

    /**
     * Begins to renew the lock. No expiry timer is needed yet: the first renewal is due before the lock can expire, and sets that timer.
     */
    void start() {
        renewAfter(hold.grantedUntil() - ttl.toNanos());
    }

    @Override
    public void resume(MusterException cause) {
        moves = CompletableFuture.completedFuture(null);
        if (lost) {
            lossListeners.resume(this);
        }
        if (ending != null) {
            finish(ending);
        } else if (closed) {
            release();
        } else if (lost && isTakenAway) {
            awaitClose();
        } else if (lost) {
            abandon(cause.detail());
        } else {
            renew();
            if (keptUntil != null) {
                keep(keptUntil, new CompletableFuture<>());
            }
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long token() {
        return hold.token();
    }

    @Override
    public boolean isHeld() {
        return !remainingTime().isZero();
    }

    @Override
    public Duration remainingTime() {
        return ended ? Duration.ZERO : Duration.ofNanos(Math.max(0, heldUntil - loop.nanoTime()));
    }

    @Override
    public Subscription onLost(Runnable listener) {
        return lossListeners.add(lock -> listener.run(), () -> lost ? this : null);
    }

    // ---- renewing ---------------------------------------------------------------------------------------------------

    private void renewAfter(long sentNanos) {
        long due = sentNanos + Math.min(ttl.toNanos() / RENEWALS, GrantedHold.LONGEST_INTERVAL.toNanos());
        nextRenewal = loop.schedule(Duration.ofNanos(Math.max(0, due - loop.nanoTime())), this::renew);
    }

    private void renew() {
        checkTime();
        if (ended) {
            return;
        }
        if (keptUntil == null) {
            // Ignore a failure if keepFor was called meanwhile: this renewal then says nothing about the lock.
            loop.whenDone(
                    hold.renew(client.callDeadline(heldUntil)),
                    (renewal, failure) -> renewed(renewal, keptUntil == null ? failure : null));
        } else {
            loop.whenDone(
                    hold.renew(client.callDeadline(heldUntil)),
                    (nothing, failure) -> renewed(new GrantedHold.Renewal(loop.nanoTime(), heldUntil), failure));
        }
    }

    private void renewed(GrantedHold.@Nullable Renewal renewal, @Nullable Throwable failure) {
        loseIfTold(failure);
        if (!isHeld()) {
            checkTime();
        } else if (renewal == null) {
            nextRenewal = loop.schedule(PAUSE, this::renew);
        } else {
            if (keptUntil == null) {
                heldUntil = Math.max(heldUntil, heldUntil(renewal.safeUntil(), ttl));
            }
            renewAfter(renewal.sent());
        }
    }

    // ---- keeping ----------------------------------------------------------------------------------------------------

    @Override
    public void keepFor(Duration time) {
        client.blocking().await(keepForAsync(time));
    }

    /** Asynchronous form of {@link #keepFor}. If a thread is interrupted in {@code keepFor}, the returned future is cancelled. */
    public CompletableFuture<?> keepForAsync(Duration time) {
        if (time.isZero() || time.isNegative()) {
            throw new IllegalArgumentException("time: " + time + " (expected: more than 0)");
        }
        CompletableFuture<Void> kept = new CompletableFuture<>();
        long end = loop.nanoTime() + AcquireParameters.limited(time).toNanos();
        return loop.call(PendingCalls.Kind.WRITE, () -> {
            loop.submit(() -> keep(end, kept));
            return kept;
        });
    }

    /** Continues to hold the lock until {@code end}, or for as long as the registry keeps a lock. */
    private void keep(long end, CompletableFuture<Void> kept) {
        if (!isHeld()) {
            kept.completeExceptionally(notHeld());
            return;
        }
        keptUntil = end;
        // Assume the earlier expiry time: until the registry confirms the change, either one may apply.
        heldUntil = Math.min(heldUntil, end);
        checkTime();
        CompletableFuture<Void> earlier = moves;
        CompletableFuture<Void> answered = new CompletableFuture<>();
        moves = answered;
        loop.whenDone(earlier.thenCompose(nothing -> move()), (moved, failure) -> {
            answer(end, kept, failure);
            answered.complete(null);
        });
    }

    /** Sets the lock's expiry time in the registry to the one that was last requested. */
    private CompletableFuture<?> move() {
        if (!isHeld()) {
            return CompletableFuture.failedFuture(notHeld());
        }
        long end = Objects.requireNonNull(keptUntil);
        long deadline =
                Math.min(heldUntil, loop.nanoTime() + client.requestTimeout().toNanos());
        return hold.keep(end, deadline).thenAccept(safeUntil -> {
            if (isHeld()) {
                // Also cap at keptUntil: a later call may have asked for less, and its request may be next.
                heldUntil = Math.min(Math.min(end, safeUntil), Objects.requireNonNull(keptUntil));
            }
        });
    }

    private void answer(long end, CompletableFuture<Void> kept, @Nullable Throwable failure) {
        checkTime();
        loseIfTold(failure);
        keepLater();
        if (ending != null && end - loop.nanoTime() <= 0) {
            loop.whenDone(released, (nothing, never) -> kept.complete(null));
        } else if (ended) {
            kept.completeExceptionally(notHeld());
        } else if (failure == null) {
            kept.complete(null);
        } else if (failure instanceof MusterException refusal && refusal.reason() == Reason.UNAVAILABLE) {
            kept.completeExceptionally(ErrorMapper.unknownOutcome("no node has confirmed the new end of the lock "
                    + name + " (" + refusal.detail() + "); the client tries again while it holds the lock"));
        } else {
            kept.completeExceptionally(failure);
        }
    }

    private void keepLater() {
        long end = Objects.requireNonNull(keptUntil);
        nextMove.cancel();
        if (!ended && end - heldUntil > 0) {
            Duration pause = remainingTime().dividedBy(2);
            nextMove = loop.schedule(
                    pause.compareTo(PAUSE) < 0 ? PAUSE : pause,
                    () -> keep(Objects.requireNonNull(keptUntil), new CompletableFuture<>()));
        }
    }

    private MusterException notHeld() {
        return new MusterException(
                Reason.LEASE_UNKNOWN, Fate.NOT_APPLIED, "this process does not hold the lock " + name + " any more");
    }

    // ---- ending -----------------------------------------------------------------------------------------------------

    @Override
    public void close() {
        client.blocking().awaitClosed(closeAsync());
    }

    /** Completes when the registry has answered, or the request timeout has passed. */
    public CompletableFuture<Void> closeAsync() {
        ended = true;
        closed = true;
        loop.submit(this::release);
        return released;
    }

    /** Releases the lock, unless it is kept. Completes when the client is not needed for it any more. */
    CompletableFuture<Void> clientClosing() {
        return keptUntil == null || closed || ending != null ? closeAsync() : moves;
    }

    /** Counts the lock as lost if its time has passed. */
    private void checkTime() {
        if (ended) {
            return;
        }
        expiry.cancel();
        long now = loop.nanoTime();
        if (heldUntil - now > 0) {
            expiry = loop.schedule(Duration.ofNanos(heldUntil - now), this::checkTime);
        } else if (keptUntil != null && keptUntil - now <= 0) {
            tellLoss();
            release();
        } else {
            abandon("no node has renewed it in time");
            // Release the lock in the registry after the third of the ttl that the holder has to finish its work.
            // Without a release it could stay blocked much longer, if a change of its expiry time had an unknown
            // outcome.
            loop.scheduleAcrossRestarts(ttl.dividedBy(3), () -> {
                var unused = hold.release();
            });
        }
    }

    private void loseIfTold(@Nullable Throwable failure) {
        if (failure instanceof MusterException refusal
                && (refusal.reason() == Reason.LEASE_UNKNOWN || refusal.reason() == Reason.FENCED)) {
            takeAway(refusal.detail());
        }
    }

    /** Marks the lock as lost, and leaves its release to {@link #close}. */
    private void takeAway(String reason) {
        if (ended) {
            return;
        }
        isTakenAway = true;
        lose(reason);
        awaitClose();
    }

    /**
     * Stops renewing a lost lock, and waits for {@link #close} to release it. The client stops tracking the lock at the time from which
     * another process could get it anyway.
     */
    private void awaitClose() {
        stop();
        long safeUntil = heldUntil + ttl.toNanos() / 3;
        expiry = loop.schedule(Duration.ofNanos(Math.max(0, safeUntil - loop.nanoTime())), this::forget);
    }

    /** Marks the lock as lost for good: {@link #close} does not release it. */
    void abandon(String reason) {
        lose(reason);
        end(() -> CompletableFuture.completedFuture(null));
    }

    private void lose(String reason) {
        if (!ended) {
            LOG.warn("the lock {} (token {}) is lost: {}", name, token(), reason);
            tellLoss();
        }
    }

    private void tellLoss() {
        ended = true;
        lost = true;
        lossListeners.publish(this);
    }

    private void release() {
        end(hold::release);
    }

    private void end(Supplier<CompletableFuture<Void>> release) {
        if (ending == null) {
            loop.add(this);
            ending = release;
            finish(release);
        }
    }

    private void finish(Supplier<CompletableFuture<Void>> release) {
        stop();
        loop.whenDone(release.get(), (nothing, failure) -> {
            released.complete(null);
            forget();
        });
    }

    private void forget() {
        onEnd.accept(this);
        loop.remove(this);
    }

    private void stop() {
        expiry.cancel();
        nextRenewal.cancel();
        nextMove.cancel();
    }
}
