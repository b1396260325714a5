// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.InstanceKey;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.client.internal.view.LiveView;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.Header;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a lock. The lock {@code jobs} is the instance {@code holder} of the service {@code jobs} in the namespace
 * {@code locks}: whoever registers it while it is absent holds the lock. Confined to the event loop.
 *
 * <p>A waiting client follows the instance. When it disappears, the client tries after a random delay that grows with the number
 * of watches, so that few of many waiting clients try before they see the next holder.
 *
 * <p>Each try has a new lease. If the outcome of a try is unknown, its lease is revoked: it then cannot hold the lock later. A
 * try counts only if the cluster of the view has answered it.
 */
public final class LockAttempt {
    public static final String NAMESPACE = "locks";
    public static final String HOLDER = "holder";
    /** The metadata of the instance that says who holds the lock. */
    static final String OWNER = "owner";

    /** A try takes about 10 ms. The other nodes have as many watches as this one. */
    private static final Duration DELAY_PER_WATCH = Duration.ofMillis(30);

    private static final Duration MAX_DELAY = Duration.ofSeconds(10);

    /** After a lost race the view shows the new holder within this time. */
    private static final Duration VIEW_DELAY = Duration.ofMillis(20);

    private static final Duration MAX_WAIT = Duration.ofDays(36_500);

    /** After these failures a later try can succeed. */
    private static final Set<Reason> TRANSIENT_REASONS = EnumSet.of(
            Reason.CONFLICT,
            Reason.LEASE_UNKNOWN,
            Reason.UNAVAILABLE,
            Reason.UNKNOWN_OUTCOME,
            Reason.NOT_LEADER,
            Reason.STALE_TERM,
            Reason.WRONG_CLUSTER);

    private final LockRequest request;
    private final ServiceInstance holder;
    private final GrpcLocks.Dependencies client;
    private final EventLoop loop;
    private final LiveView view;
    private final Set<HeldLock> held;
    private final Backoff backoff;
    private final CompletableFuture<MusterLock> result = new CompletableFuture<>();

    /** Until this time another process may hold the lock. */
    private final long waitEnd;

    private EventLoop.@Nullable Timer nextTry;
    private EventLoop.@Nullable Timer timeOut;
    private EventLoop.@Nullable Timer waitOver;
    private boolean trying;
    private boolean triedBefore;
    private @Nullable MusterException lastFailure;

    /**
     * Creates an attempt.
     *
     * @param holder the instance to register
     * @param view shows the current holder; this object or the acquired lock closes it
     * @param held contains the acquired lock until it is lost or released
     */
    LockAttempt(
            LockRequest request,
            ServiceInstance holder,
            GrpcLocks.Dependencies client,
            LiveView view,
            Set<HeldLock> held) {
        this.request = request;
        this.holder = holder;
        this.client = client;
        this.loop = client.loop();
        this.view = view;
        this.held = held;
        this.backoff = new Backoff(client.random(), () -> 1);
        this.waitEnd = loop.nanoTime() + limited(request.maxWait()).toNanos();
    }

    /** The key of the instance that represents a lock. */
    static InstanceKey key(String lock) {
        return new InstanceKey(NAMESPACE, lock, HOLDER);
    }

    /** Begins. The result is the lock, or a {@link MusterException}. Completing the result ends the attempt. */
    CompletableFuture<MusterLock> start() {
        Futures.whenDone(result, (lock, failure) -> loop.execute(() -> finished(lock)));
        Futures.whenDone(view.ready(), (ready, failure) -> {
            if (failure instanceof MusterException refused) {
                result.completeExceptionally(refused);
            }
        });
        var unused = view.onChange(list -> loop.execute(this::check));
        Duration wait = limited(request.maxWait());
        Duration limit = wait.compareTo(client.requestTimeout()) > 0 ? wait : client.requestTimeout();
        loop.execute(() -> {
            if (!result.isDone()) {
                timeOut = loop.schedule(limit, this::timeOut);
                waitOver = loop.schedule(wait, this::check);
            }
        });
        return result;
    }

    /** Returns the wait, or the longest one that fits into the clock. */
    static Duration limited(Duration wait) {
        return wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait;
    }

    /** Ends the attempt with this failure, unless it has ended. */
    void fail(MusterException failure) {
        result.completeExceptionally(failure);
    }

    private void finished(@Nullable MusterLock lock) {
        cancelNextTry();
        if (timeOut != null && waitOver != null) {
            timeOut.cancel();
            waitOver.cancel();
        }
        if (lock == null) {
            view.close();
        }
    }

    private void cancelNextTry() {
        if (nextTry != null) {
            nextTry.cancel();
            nextTry = null;
        }
    }

    /** Decides what to do next: try now, try later, or wait for the end of the current holder. */
    private void check() {
        if (result.isDone() || trying || view.current().isEmpty()) {
            return;
        }
        Optional<ServiceInstance> current = currentHolder();
        if (current.isEmpty()) {
            scheduleTry(triedBefore ? randomDelay() : Duration.ZERO);
        } else {
            triedBefore = true;
            cancelNextTry();
            if (remainingWait() <= 0) {
                result.completeExceptionally(heldBy(current.get()));
            }
        }
    }

    private Optional<ServiceInstance> currentHolder() {
        return view.current().stream()
                .flatMap(list -> list.all().stream())
                .filter(instance -> instance.key().id().equals(HOLDER))
                .findAny();
    }

    private long remainingWait() {
        return waitEnd - loop.nanoTime();
    }

    private Duration randomDelay() {
        long max = Math.min(
                MAX_DELAY.toNanos(),
                DELAY_PER_WATCH.toNanos() * Math.max(1, view.copy().watches()));
        return Duration.ofNanos(client.random().nextLong(Math.max(1, Math.min(max, remainingWait()))));
    }

    private void scheduleTry(Duration delay) {
        if (nextTry == null) {
            nextTry = loop.schedule(delay, this::tryNow);
        }
    }

    private void tryNow() {
        nextTry = null;
        if (result.isDone() || trying || currentHolder().isPresent()) {
            return;
        }
        trying = true;
        triedBefore = true;
        long sent = loop.nanoTime();
        GrantLeaseRequest grant = GrantLeaseRequest.newBuilder()
                .setTtlMillis((int) request.ttl().toMillis())
                .build();
        Futures.whenDone(
                client.calls().write(LeasesGrpc.getGrantMethod(), grant),
                (lease, failure) -> loop.execute(() -> leaseAnswered(sent, lease, failure)));
    }

    private void leaseAnswered(long sent, @Nullable GrantLeaseResponse granted, @Nullable Throwable failure) {
        if (granted == null) {
            failed(failure);
            return;
        }
        if (isOfOtherCluster(granted.getHeader())) {
            failedInOtherCluster();
            return;
        }
        RegisterRequest register = RegisterRequest.newBuilder()
                .setInstance(InstanceMapper.instance(holder, NAMESPACE))
                .setLease(granted.getLease())
                .setAbsent(true)
                .build();
        Futures.whenDone(
                client.calls().write(RegistryGrpc.getRegisterMethod(), register),
                (registered, refusal) -> loop.execute(() -> registrationAnswered(sent, register, registered, refusal)));
    }

    private void registrationAnswered(
            long sent, RegisterRequest register, @Nullable RegisterResponse registered, @Nullable Throwable failure) {
        if (registered == null) {
            var unused = LockRegistration.revoke(client.calls(), register.getLease());
            failed(failure);
            return;
        }
        if (isOfOtherCluster(registered.getHeader())) {
            failedInOtherCluster();
            return;
        }
        LockRegistration registration = new LockRegistration(register, registered, client.calls(), loop);
        HeldLock lock = new HeldLock(request.name(), request.ttl(), sent, registration, client, view, held::remove);
        held.add(lock);
        if (lock.isHeld() && result.complete(lock)) {
            lock.start();
        } else {
            held.remove(lock);
            var unused = registration.end();
            failed(null);
        }
    }

    private boolean isOfOtherCluster(Header answer) {
        return answer.getEpochId() != view.copy().epochId();
    }

    /** The lease is left to expire: a revocation could reach the cluster in which another client has its number. */
    private void failedInOtherCluster() {
        failed(LockRegistration.leaveOtherCluster(client.calls()));
    }

    private void failed(@Nullable Throwable failure) {
        trying = false;
        Duration pause = VIEW_DELAY;
        if (failure instanceof MusterException refused) {
            if (!TRANSIENT_REASONS.contains(refused.reason())) {
                result.completeExceptionally(refused);
                return;
            }
            lastFailure = refused;
            pause = refused.reason() == Reason.CONFLICT ? VIEW_DELAY : backoff.next();
        }
        // The view never shows a holder that releases the lock soon, so this does not wait for a change.
        loop.schedule(pause, this::check);
    }

    /** The time for this attempt has passed. A try in progress ends it by itself, or with the next answer. */
    private void timeOut() {
        if (result.isDone()) {
            return;
        }
        Optional<ServiceInstance> current = currentHolder();
        MusterException reason = lastFailure;
        if (current.isPresent()) {
            result.completeExceptionally(heldBy(current.get()));
        } else if (reason != null) {
            result.completeExceptionally(reason);
        } else {
            result.completeExceptionally(new MusterException(
                    Reason.UNAVAILABLE,
                    Fate.NOT_APPLIED,
                    "no node has answered the request for the lock " + request.name()
                            + view.problem()
                                    .map(known -> " (" + known.detail() + ")")
                                    .orElse("")));
        }
    }

    private MusterException heldBy(ServiceInstance current) {
        long seconds = Math.max(
                0, (loop.epochMillis() - current.listing().registeredAt().toEpochMilli()) / 1_000);
        return new MusterException(
                Reason.CONFLICT,
                Fate.NOT_APPLIED,
                "lock " + request.name() + ": held by "
                        + current.metadata().getOrDefault(OWNER, "an unknown process") + " for " + seconds
                        + " s; wait longer, or release it there",
                current.listing().incarnation(),
                null);
    }
}
