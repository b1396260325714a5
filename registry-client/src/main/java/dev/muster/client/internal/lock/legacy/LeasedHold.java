// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import dev.muster.client.ServiceSnapshot;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.hold.Hold;
import dev.muster.client.internal.lock.hold.LockContext;
import dev.muster.client.internal.view.LiveView;
import dev.muster.v1.Header;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A lock of the legacy protocol, which is a registration under a lease of its own. The registry releases the lock one ttl after it has
 * received the last renewal. To keep the lock for a fixed time, this class moves the registration to a lease that nobody renews. A view
 * of the lock's service shows when the lock is taken away. Confined to the event loop.
 */
final class LeasedHold implements Hold {
    private static final Duration LONGEST_LEASE = LONGEST_TIME.minus(LONGEST_TIME.dividedBy(CLOCK_DRIFT));

    private final LockRegistration registration;
    private final Duration ttl;
    private final LockContext client;
    private final LiveView view;
    private @Nullable CompletableFuture<Void> released;

    LeasedHold(LockRegistration registration, Duration ttl, LockContext client, LiveView view) {
        this.registration = registration;
        this.ttl = ttl;
        this.client = client;
        this.view = view;
    }

    @Override
    public long token() {
        return LockInstances.token(registration.epoch().getEpochOrdinal(), registration.incarnation());
    }

    @Override
    public long grantedUntil() {
        return registration.grantedNanos() + ttl.toNanos();
    }

    @Override
    public Duration longestInterval() {
        return ttl;
    }

    @Override
    public CompletableFuture<Renewal> renew(long deadline) {
        return registration.renew(deadline).thenApply(sent -> new Renewal(sent, sent + ttl.toNanos()));
    }

    @Override
    public CompletableFuture<?> confirm(long deadline) {
        return view.age().compareTo(WatchingAttempt.MAX_VIEW_AGE) < 0
                ? CompletableFuture.completedFuture(null)
                : registration.confirm(deadline);
    }

    @Override
    public CompletableFuture<Long> keep(long end, long deadline) {
        long sent = client.loop().nanoTime();
        Duration remaining = Duration.ofNanos(end - sent);
        return registration
                .moveToLease(remaining.plus(remaining.dividedBy(CLOCK_DRIFT)), deadline)
                .thenApply(moved -> Math.min(end, sent + LONGEST_LEASE.toNanos()));
    }

    @Override
    public CompletableFuture<Void> release() {
        if (released == null) {
            released = registration.end();
        }
        return released;
    }

    /**
     * Revokes the leases at once, without waiting for the application to close the lock. Keeping them would not delay the next holder,
     * and a concurrent move to another lease may have registered the lock's instance again.
     */
    @Override
    public void takenAway() {
        var unused = release();
    }

    @Override
    public void follow(HeldLock lock) {
        var unused = view.onChange(list -> checkHolder(list, lock));
    }

    @Override
    public void unfollow() {
        view.close();
    }

    private void checkHolder(ServiceSnapshot list, HeldLock lock) {
        boolean containsRegistration = list.position().revision() >= registration.incarnation();
        Header epoch = registration.epoch();
        if (list.position().epochId() != epoch.getEpochId()) {
            // A different epoch does not always mean a loss: the view may still have its last list from before a
            // restore.
            if (!client.home().admits(epoch) || list.position().epochOrdinal() > epoch.getEpochOrdinal()) {
                lock.abandon(RESTORED);
            }
        } else if (containsRegistration && list.all().stream().noneMatch(registration::isThis)) {
            lock.takeAway("it was released or taken over");
        }
    }
}
