// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.lock.hold.AcquireParameters;
import dev.muster.client.internal.lock.hold.Attempt;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.hold.Hold;
import dev.muster.client.internal.lock.hold.LockContext;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.view.LiveView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a lock: whoever registers its {@linkplain LockInstances instance} while that is absent holds it. Confined to the event loop.
 *
 * <p>A waiting client watches the instance through a view. When the instance disappears, the client tries to register it after a random
 * delay that grows with the number of watches. So if many clients wait, only a few of them try before they see the next holder.
 *
 * <p>The view is only a hint when to try. Each try asks the leader. Whatever the view shows, the client tries at the beginning and at the
 * end of the wait, and once a second while the view is stale.
 *
 * <p>Each try has a new lease. If the try fails or comes too late, its lease is revoked: it then cannot hold the lock later.
 */
public final class WatchingAttempt implements Attempt {
    /** The age from which a view counts as stale. A working node confirms a view every 3 s. */
    static final Duration MAX_VIEW_AGE = Duration.ofSeconds(4);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * How much each watch at this node adds to the maximum random delay. A try takes about 10 ms, and the other nodes have as many
     * watches as this one.
     */
    private static final Duration DELAY_PER_WATCH = Duration.ofMillis(30);

    private static final Duration MAX_DELAY = Duration.ofSeconds(10);

    /** The pause after another process has won the lock. It gives the view time to show the new holder. */
    private static final Duration VIEW_DELAY = Duration.ofMillis(20);

    private final AcquireParameters parameters;
    private final ServiceInstance holder;
    private final LockContext client;
    private final EventLoop loop;
    private final LiveView view;
    private final Backoff backoff;
    private final CompletableFuture<Hold> result = new CompletableFuture<>();

    private final long begin;

    private EventLoop.Timer next = EventLoop.Timer.NONE;
    private boolean trying;
    private CompletableFuture<?> preparation = CompletableFuture.completedFuture(null);

    /** The registration of the try in progress. */
    private @Nullable LockRegistration candidate;

    /** Completes when the leases of all unsuccessful tries are revoked. */
    private CompletableFuture<Void> undone = CompletableFuture.completedFuture(null);

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Creates an attempt. {@code view} shows the current holder, and is closed by this object or by the resulting hold. */
    public WatchingAttempt(AcquireParameters parameters, LockContext client, LiveView view) {
        this.parameters = parameters;
        this.holder = LockInstances.holder(parameters.name(), parameters.owner(), parameters.host());
        this.client = client;
        this.loop = client.loop();
        this.view = view;
        this.backoff = new Backoff(client.random(), () -> 1);
        this.begin = loop.nanoTime();
    }

    @Override
    public CompletableFuture<Hold> result() {
        return result;
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended;
    }

    @Override
    public void start() {
        loop.whenDone(result, (hold, failure) -> loop.execute(() -> finished(hold)));
        var unused = view.onChange(list -> viewChanged());
        tryNow();
    }

    @Override
    public void abort() {
        result.cancel(false);
        if (!result.isCompletedExceptionally()) {
            var unused = result.join().release();
        }
        finished(null);
    }

    private void finished(@Nullable Hold hold) {
        next.cancel();
        preparation.cancel(false);
        if (hold == null) {
            view.close();
        }
        undoTry();
        loop.whenDone(undone, (nothing, failure) -> ended.complete(null));
    }

    /**
     * Plans the next try. First cancels a try that has no lease yet if the view shows a holder: on a busy node, that try could
     * otherwise bypass the random delay.
     */
    private void viewChanged() {
        if (!preparation.isDone() && showsHolder() && remainingWait() > 0) {
            preparation.cancel(false);
            trying = false;
        }
        plan();
    }

    /** Decides when to try next. */
    private void plan() {
        if (result.isDone() || trying) {
            return;
        }
        long age = Math.min(AcquireParameters.limited(view.age()).toNanos(), loop.nanoTime() - begin);
        if (age >= MAX_VIEW_AGE.toNanos() || remainingWait() <= 0) {
            after(POLL_INTERVAL, this::tryNow);
        } else if (view.current().isEmpty() || showsHolder()) {
            after(MAX_VIEW_AGE.minusNanos(age), this::plan);
        } else {
            after(randomDelay(), this::tryNow);
        }
    }

    /** Schedules the next step in place of the previous one: after the delay, or at the end of the wait if that is sooner. */
    private void after(Duration delay, Runnable step) {
        next.cancel();
        next = loop.schedule(Duration.ofNanos(Math.max(0, Math.min(delay.toNanos(), remainingWait()))), step);
    }

    private boolean showsHolder() {
        return view.current().stream()
                .flatMap(list -> list.all().stream())
                .anyMatch(instance -> instance.key().id().equals(LockInstances.HOLDER));
    }

    private long remainingWait() {
        return parameters.waitEnd() - loop.nanoTime();
    }

    private Duration randomDelay() {
        long max = Math.min(
                MAX_DELAY.toNanos(),
                DELAY_PER_WATCH.toNanos() * Math.max(1, view.copy().watches()));
        return Duration.ofNanos(client.random().nextLong(Math.max(1, Math.min(max, remainingWait()))));
    }

    private void tryNow() {
        if (result.isDone()) {
            return;
        }
        trying = true;
        CompletableFuture<LockRegistration> prepared =
                LockRegistration.prepare(holder, parameters.ttl(), client, client.callDeadline(parameters.end()));
        preparation = prepared;
        loop.whenDone(prepared, (registration, failure) -> {
            if (registration != null) {
                register(registration);
            } else if (!prepared.isCancelled()) {
                failed(failure);
            }
        });
    }

    private void register(LockRegistration registration) {
        candidate = registration;
        if (result.isDone()) {
            undoTry();
            return;
        }
        Hold hold = new LeasedHold(registration, parameters.ttl(), client, view);
        long deadline = Math.min(parameters.end(), HeldLock.heldUntil(hold.grantedUntil(), parameters.ttl()));
        loop.whenDone(registration.register(client.callDeadline(deadline)), (nothing, failure) -> {
            if (failure == null
                    && HeldLock.isUsable(hold, parameters.ttl(), loop.nanoTime())
                    && client.home().admits(registration.epoch())
                    && result.complete(hold)) {
                candidate = null;
            } else {
                undoTry();
                failed(failure);
            }
        });
    }

    private void undoTry() {
        if (candidate != null) {
            undone = CompletableFuture.allOf(undone, candidate.end());
            candidate = null;
        }
    }

    /** Handles a failed try. {@code failure} is null if the lock was lost before the caller could get it. */
    private void failed(@Nullable Throwable failure) {
        trying = false;
        if (failure == null) {
            tryAgain(parameters.unanswered("the lock had ended when the answer arrived"));
        } else if (!(failure instanceof MusterException refusal)
                || !RetryRule.WATCHED_LOCK.isRetryable(refusal.reason())) {
            result.completeExceptionally(failure);
        } else if (refusal.reason() != Reason.CONFLICT) {
            tryAgain(parameters.unanswered(refusal.detail()));
        } else if (remainingWait() <= 0) {
            result.completeExceptionally(refusal);
        } else if (refusal.incarnation() == 0) {
            // Nobody holds the lock. After a restore the registry grants none for some time.
            tryAgain(refusal);
        } else {
            backoff.reset();
            // Plan again by timer and not on a change: the view may never show a holder that releases the lock quickly.
            next = loop.schedule(VIEW_DELAY, this::plan);
        }
    }

    /** Tries again after a pause, or ends the attempt with this failure if no time is left. */
    private void tryAgain(MusterException failure) {
        Duration pause = VIEW_DELAY.plus(backoff.next());
        if (parameters.end() - loop.nanoTime() > pause.toNanos()) {
            next = loop.schedule(pause, view.current().isEmpty() ? this::tryNow : this::plan);
        } else {
            result.completeExceptionally(failure);
        }
    }
}
