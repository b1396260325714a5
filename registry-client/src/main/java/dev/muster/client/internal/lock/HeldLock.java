// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.Subscription;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.Listeners;
import dev.muster.client.internal.view.LiveView;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LeasesGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock with a lease of its own. The registry releases the lock one ttl after it has received the last renewal. This class counts
 * it as lost two thirds of the ttl after that renewal was <em>sent</em>, on the monotonic clock, so it is lost here before it
 * is free there. The holder has the last third to end its work, so a lock that is lost in this way is not released.
 *
 * <p>{@link #keepFor} moves the lock to a lease that nobody renews. The methods of {@link MusterLock} are thread-safe, the rest is
 * confined to the event loop.
 */
public final class HeldLock implements MusterLock {
    private static final Logger LOG = LoggerFactory.getLogger(HeldLock.class);

    /** Renewals in one ttl. At least four can fail before the lock is lost. */
    private static final int RENEWALS = 6;

    /** The shortest pause before the next change of the lease of a kept lock. */
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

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
    private volatile @Nullable Long keptUntil;

    /** Whether the lease is left to expire, and not revoked. */
    private boolean abandoned;

    /**
     * Creates a lock that the registry has granted.
     *
     * @param ttl the ttl of the lease
     * @param sentNanos when the request for the lease was sent
     * @param view shows the holder of the lock; this object closes it
     * @param onEnd called once when the lock is lost or released
     */
    HeldLock(
            String name,
            Duration ttl,
            long sentNanos,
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
        this.lossListeners = new Listeners<>(loop, client.callbacks());
        this.onEnd = onEnd;
        this.heldUntil = heldUntil(sentNanos);
    }

    /** Begins to renew the lease and to follow the holder. */
    void start() {
        loop.schedule(renewalInterval(), this::renew);
        checkTime();
        var unused = view.onChange(list -> loop.execute(() -> checkHolder(list)));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long token() {
        return token(registration.epochOrdinal(), registration.incarnation());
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

    @Override
    public void keepFor(Duration time) {
        client.blocking().await(keepForAsync(time));
    }

    /** Asynchronous form of {@link #keepFor}. An interrupt of that method cancels the result. */
    public CompletableFuture<?> keepForAsync(Duration time) {
        if (time.isZero() || time.isNegative()) {
            throw new IllegalArgumentException("time: " + time + " (expected: more than 0)");
        }
        CompletableFuture<HeldLock> kept = new CompletableFuture<>();
        long end = loop.nanoTime() + LockAttempt.limited(time).toNanos();
        loop.execute(() -> {
            keptUntil = end;
            keep(end, kept);
        });
        return kept;
    }

    /** Whether the lock outlives its client. */
    boolean isKept() {
        return keptUntil != null;
    }

    /** Continues to hold the lock until {@code end}, or for as long as a lease can last. */
    private void keep(long end, CompletableFuture<HeldLock> kept) {
        if (!isHeld()) {
            kept.completeExceptionally(notHeld());
            return;
        }
        long sent = loop.nanoTime();
        Duration remaining = Duration.ofNanos(end - sent);
        long leaseEnd = Math.min(end, sent + LONGEST_LEASE.toNanos());
        // Until the registry confirms the move, the lock may be under either lease.
        heldUntil = Math.min(heldUntil, leaseEnd);
        Futures.whenDone(
                registration.moveToLease(remaining.plus(remaining.dividedBy(CLOCK_DRIFT))),
                (moved, failure) -> loop.execute(() -> {
                    if (failure instanceof MusterException refusal && refusal.reason() == Reason.FENCED) {
                        lose("another process has acquired it");
                        kept.completeExceptionally(notHeld());
                        return;
                    }
                    if (failure == null) {
                        heldUntil = leaseEnd;
                    }
                    checkTime();
                    keepLater(end);
                    if (failure == null) {
                        kept.complete(this);
                    } else {
                        kept.completeExceptionally(failure);
                    }
                }));
    }

    private MusterException notHeld() {
        return new MusterException(
                Reason.LEASE_UNKNOWN, Fate.NOT_APPLIED, "this process does not hold the lock " + name + " any more");
    }

    private void keepLater(long end) {
        Duration pause = Duration.ofNanos((heldUntil - loop.nanoTime()) / 2);
        if (end - heldUntil > 0) {
            loop.schedule(pause.compareTo(MIN_PAUSE) < 0 ? MIN_PAUSE : pause, () -> {
                Long current = keptUntil;
                if (current != null && current == end && !ended) {
                    keep(end, new CompletableFuture<>());
                }
            });
        }
    }

    @Override
    public void close() {
        client.blocking().awaitClosed(closeAsync());
    }

    /** Completes when the registry has answered, or the request timeout has passed. */
    public CompletableFuture<Void> closeAsync() {
        ended = true;
        loop.execute(this::end);
        return released;
    }

    /** Incarnations rise within an epoch, and each restore begins a higher epoch. */
    static long token(long epochOrdinal, long incarnation) {
        return (epochOrdinal << 48) + incarnation;
    }

    private long heldUntil(long sentNanos) {
        return sentNanos + ttl.toNanos() / 3 * 2;
    }

    private Duration renewalInterval() {
        return ttl.dividedBy(RENEWALS);
    }

    private void renew() {
        if (ended || isKept()) {
            return;
        }
        long sent = loop.nanoTime();
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addLeases(registration.lease()).build();
        Futures.whenDone(
                client.calls().read(LeasesGrpc.getKeepAliveMethod(), request, heldUntil),
                (answer, failure) -> loop.execute(() -> renewed(sent, answer)));
    }

    private void renewed(long sent, @Nullable KeepAliveResponse answer) {
        if (isKept()) {
            return;
        }
        if (ended || !isHeld()) {
            checkTime();
        } else if (answer != null && answer.getHeader().getEpochOrdinal() > registration.epochOrdinal()) {
            loseToRestore();
        } else if (answer != null && answer.getHeader().getEpochId() != registration.epochId()) {
            // The answer is about a lease of another cluster with the same number.
            client.calls().changeNode();
            loop.schedule(renewalInterval(), this::renew);
        } else if (answer != null && answer.getUnknownList().contains(registration.lease())) {
            lose("its lease has ended");
        } else {
            heldUntil = answer == null ? heldUntil : heldUntil(sent);
            loop.schedule(renewalInterval(), this::renew);
        }
    }

    /** Counts the lock as lost if its time has passed. */
    private void checkTime() {
        if (ended) {
            return;
        }
        long now = loop.nanoTime();
        Long end = keptUntil;
        if (heldUntil - now > 0) {
            loop.schedule(Duration.ofNanos(heldUntil - now), this::checkTime);
        } else if (end != null && end - now <= 0) {
            tellLoss();
        } else {
            abandon("no node has renewed it in time");
        }
    }

    private void checkHolder(ServiceSnapshot list) {
        boolean containsRegistration = list.position().revision() >= registration.incarnation();
        if (ended) {
            return;
        }
        if (list.position().epochId() != registration.epochId()) {
            loseToRestore();
        } else if (containsRegistration && list.all().stream().noneMatch(this::isThisProcess)) {
            lose("it was released or taken over");
        }
    }

    private boolean isThisProcess(ServiceInstance holder) {
        return holder.listing().incarnation() == registration.incarnation();
    }

    /** In the new epoch, the number of the lease may belong to another client. */
    private void loseToRestore() {
        abandon("the registry was restored from a backup");
    }

    private void abandon(String reason) {
        abandoned = true;
        lose(reason);
    }

    private void lose(String reason) {
        LOG.warn("the lock {} (token {}) is lost: {}", name, token(), reason);
        tellLoss();
    }

    private void tellLoss() {
        ended = true;
        lost = true;
        lossListeners.publish(this);
        end();
    }

    private void end() {
        if (ending) {
            return;
        }
        ending = true;
        view.close();
        onEnd.accept(this);
        if (abandoned) {
            released.complete(null);
        } else {
            Futures.whenDone(registration.end(), (answer, failure) -> released.complete(null));
        }
    }
}
