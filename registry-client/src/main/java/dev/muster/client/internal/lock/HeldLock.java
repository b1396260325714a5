// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.Subscription;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.Listeners;
import dev.muster.client.internal.view.LiveView;
import dev.muster.v1.Header;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock with a lease of its own. The registry releases the lock one ttl after it has received the last renewal. This class counts
 * it as lost two thirds of the ttl after that renewal was <em>sent</em>, on the monotonic clock, so it is lost here before it
 * is free there. The holder has the last third to end its work, so a lock that is lost in this way is not released before.
 *
 * <p>{@link #keepFor} moves the lock to a lease that nobody renews. The public methods are thread-safe, the rest is confined to the
 * event loop.
 */
public final class HeldLock implements MusterLock {
    static final String RESTORED = "the registry was restored from a backup";

    private static final Logger LOG = LoggerFactory.getLogger(HeldLock.class);

    /** Renewals in one ttl. */
    private static final int RENEWALS = 6;

    /** The pause before a renewal or a change of the lease is repeated. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** The clocks of two hosts differ by less than this part of the time that they measure. */
    private static final int CLOCK_DRIFT = 1_000;

    private static final Duration LONGEST_LEASE =
            LockRegistration.MAX_TTL.minus(LockRegistration.MAX_TTL.dividedBy(CLOCK_DRIFT));

    private final String name;
    private final Duration ttl;
    private final LockRegistration registration;
    private final GrpcLocks.Dependencies client;
    private final EventLoop loop;
    private final LiveView view;
    private final Listeners<MusterLock> lossListeners;
    private final Consumer<HeldLock> onEnd;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** The lock is certainly held before this time of the loop's clock. */
    private volatile long heldUntil;

    private volatile boolean ended;
    private volatile boolean lost;
    private boolean ending;

    /** The time of the loop's clock until which the lock is kept; null while it is renewed instead. */
    private @Nullable Long keptUntil;

    /** Completes when all changes of the lease have ended that were asked for. */
    private CompletableFuture<Void> moves = CompletableFuture.completedFuture(null);

    private EventLoop.Timer expiry = () -> {};
    private EventLoop.Timer nextRenewal = () -> {};
    private EventLoop.Timer nextMove = () -> {};

    /**
     * Creates a lock, which {@link #start} begins to hold.
     *
     * @param ttl the ttl of the lease
     * @param view shows the holder of the lock; this object closes it
     * @param onEnd called once when the lock is lost or released
     */
    HeldLock(
            String name,
            Duration ttl,
            LockRegistration registration,
            GrpcLocks.Dependencies client,
            LiveView view,
            Consumer<HeldLock> onEnd) {
        this.name = name;
        this.ttl = ttl;
        this.registration = registration;
        this.client = client;
        this.loop = client.loop();
        this.view = view;
        this.lossListeners = new Listeners<>(loop, task -> loop.runOnNewWorker("muster-lock-" + name, task));
        this.onEnd = onEnd;
        this.heldUntil = heldUntil(registration.grantedNanos());
    }

    /** Begins to renew the lease and to follow the holder. */
    void start() {
        renewAfter(registration.grantedNanos());
        checkTime();
        var unused = view.onChange(this::checkHolder);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long token() {
        return token(registration.epoch().getEpochOrdinal(), registration.incarnation());
    }

    /** Incarnations rise within an epoch, and each restore begins a higher epoch. */
    static long token(long epochOrdinal, long incarnation) {
        return (epochOrdinal << 48) + incarnation;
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

    private long heldUntil(long sentNanos) {
        return sentNanos + ttl.toNanos() / 3 * 2;
    }

    private void renewAfter(long sentNanos) {
        long due = sentNanos + ttl.toNanos() / RENEWALS;
        nextRenewal = loop.schedule(Duration.ofNanos(Math.max(0, due - loop.nanoTime())), this::renew);
    }

    private void renew() {
        if (!isHeld()) {
            checkTime();
        } else if (keptUntil == null) {
            // If the lock is kept in the meantime, this lease ends.
            Futures.whenDone(
                    registration.renew(client.raceEnd(heldUntil)),
                    (sent, failure) -> renewed(sent, keptUntil == null ? failure : null));
        } else if (view.age().compareTo(LockAttempt.MAX_VIEW_AGE) >= 0) {
            // Nothing else tells the holder of a kept lock that it was taken away.
            Futures.whenDone(
                    registration.confirm(client.raceEnd(heldUntil)),
                    (nothing, failure) -> renewed(loop.nanoTime(), failure));
        } else {
            renewAfter(loop.nanoTime());
        }
    }

    private void renewed(@Nullable Long sentNanos, @Nullable Throwable failure) {
        loseIfTold(failure);
        if (!isHeld()) {
            checkTime();
        } else if (sentNanos == null) {
            nextRenewal = loop.schedule(PAUSE, this::renew);
        } else {
            if (keptUntil == null) {
                heldUntil = heldUntil(sentNanos);
            }
            renewAfter(sentNanos);
        }
    }

    // ---- keeping ----------------------------------------------------------------------------------------------------

    @Override
    public void keepFor(Duration time) {
        client.blocking().await(keepForAsync(time));
    }

    /** Asynchronous form of {@link #keepFor}. An interrupt of that method cancels the result. */
    public CompletableFuture<?> keepForAsync(Duration time) {
        if (time.isZero() || time.isNegative()) {
            throw new IllegalArgumentException("time: " + time + " (expected: more than 0)");
        }
        CompletableFuture<Void> kept = new CompletableFuture<>();
        long end = loop.nanoTime() + LockAttempt.limited(time).toNanos();
        loop.execute(() -> keep(end, kept));
        return kept;
    }

    /** Continues to hold the lock until {@code end}, or for as long as a lease can last. */
    private void keep(long end, CompletableFuture<Void> kept) {
        if (!isHeld()) {
            kept.completeExceptionally(notHeld());
            return;
        }
        keptUntil = end;
        // Until the registry confirms the move, the lock may be under either lease.
        heldUntil = Math.min(heldUntil, end);
        checkTime();
        moves = moves.thenCompose(nothing -> move().handle((moved, failure) -> {
            answer(end, kept, failure == null ? null : Futures.unwrap(failure));
            return null;
        }));
    }

    /** Moves the lock to a lease for the time of the last call. */
    private CompletableFuture<?> move() {
        if (!isHeld()) {
            return CompletableFuture.failedFuture(notHeld());
        }
        long end = Objects.requireNonNull(keptUntil);
        long sent = loop.nanoTime();
        Duration remaining = Duration.ofNanos(end - sent);
        long deadline = Math.min(heldUntil, sent + client.requestTimeout().toNanos());
        return registration
                .moveToLease(remaining.plus(remaining.dividedBy(CLOCK_DRIFT)), deadline)
                .thenRun(() -> {
                    if (isHeld()) {
                        long leaseEnd = Math.min(end, sent + LONGEST_LEASE.toNanos());
                        // A later call may have asked for less, and its lease may be next.
                        heldUntil = Math.min(leaseEnd, Objects.requireNonNull(keptUntil));
                    }
                });
    }

    private void answer(long end, CompletableFuture<Void> kept, @Nullable Throwable failure) {
        checkTime();
        loseIfTold(failure);
        keepLater();
        if (ended && end - loop.nanoTime() <= 0) {
            Futures.whenDone(released, (nothing, never) -> kept.complete(null));
        } else if (ended) {
            kept.completeExceptionally(notHeld());
        } else if (failure == null) {
            kept.complete(null);
        } else if (failure instanceof MusterException refusal && refusal.reason() == Reason.UNAVAILABLE) {
            kept.completeExceptionally(new MusterException(
                    Reason.UNKNOWN_OUTCOME,
                    Fate.UNKNOWN,
                    "no node has confirmed the new end of the lock " + name + " (" + refusal.detail()
                            + "); the client tries again while it holds the lock"));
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
        loop.execute(this::release);
        return released;
    }

    /** Releases the lock, unless it is kept. Completes when the client is not needed for it any more. */
    CompletableFuture<Void> clientClosing() {
        return keptUntil == null || ended ? closeAsync() : moves;
    }

    /** Counts the lock as lost if its time has passed. */
    private void checkTime() {
        expiry.cancel();
        if (ended) {
            return;
        }
        long now = loop.nanoTime();
        if (heldUntil - now > 0) {
            expiry = loop.schedule(Duration.ofNanos(heldUntil - now), this::checkTime);
        } else if (keptUntil != null && keptUntil - now <= 0) {
            tellLoss();
            release();
        } else {
            abandon("no node has renewed it in time");
            // A move with an unknown outcome may have left it under a much longer lease.
            loop.schedule(ttl.dividedBy(3), () -> {
                var unused = registration.end();
            });
        }
    }

    private void checkHolder(ServiceSnapshot list) {
        boolean containsRegistration = list.position().revision() >= registration.incarnation();
        Header epoch = registration.epoch();
        if (list.position().epochId() != epoch.getEpochId()) {
            // The view may also still have its last list from before a restore.
            if (!client.home().admits(epoch) || list.position().epochOrdinal() > epoch.getEpochOrdinal()) {
                abandon(RESTORED);
            }
        } else if (containsRegistration && list.all().stream().noneMatch(registration::isThis)) {
            lose("it was released or taken over");
            release();
        }
    }

    private void loseIfTold(@Nullable Throwable failure) {
        if (failure instanceof MusterException refusal
                && (refusal.reason() == Reason.LEASE_UNKNOWN || refusal.reason() == Reason.FENCED)) {
            lose(refusal.detail());
            release();
        }
    }

    /** Loses the lock, and does not release it now. */
    void abandon(String reason) {
        lose(reason);
        if (stop()) {
            released.complete(null);
        }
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
        if (stop()) {
            Futures.whenDone(registration.end(), (nothing, failure) -> released.complete(null));
        }
    }

    /** Ends the timers and the view. Returns false if that has happened before. */
    private boolean stop() {
        if (ending) {
            return false;
        }
        ending = true;
        expiry.cancel();
        nextRenewal.cancel();
        nextMove.cancel();
        view.close();
        Futures.whenDone(released, (nothing, failure) -> onEnd.accept(this));
        return true;
    }
}
