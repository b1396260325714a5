// SPDX-License-Identifier: Apache-2.0
package dev.muster.shedlock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * A ShedLock lock that is held for at least {@code lockAtLeastFor} and at most {@code lockAtMostFor}. Both times count from the
 * creation of this object.
 */
final class TimedLock extends AbstractSimpleLock {
    private static final Duration SHORTEST = Duration.ofMillis(1);

    private final MusterLock lock;
    private final long begin = System.nanoTime();

    TimedLock(LockConfiguration configuration, MusterLock lock) {
        super(configuration);
        this.lock = lock;
    }

    /** Tells the registry to release the lock after {@code lockAtMostFor}. */
    void start() {
        keepFor(lockConfiguration.getLockAtMostFor());
    }

    /**
     * Ends the lock with the thread's interrupt flag cleared, and restores the flag afterwards. A scheduler interrupts its threads
     * when it stops, and the request to the registry must still complete before the process exits.
     */
    @Override
    protected void doUnlock() {
        boolean interrupted = Thread.interrupted();
        try {
            end();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void end() {
        Duration rest = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - begin);
        if (rest.compareTo(SHORTEST) >= 0) {
            try {
                keepFor(rest);
                return;
            } catch (LockException e) {
                if (lock.isHeld()) {
                    throw e;
                }
            }
        }
        // Also close a lock that an operator has revoked: the registry waits for this release before it grants the lock
        // again.
        lock.close();
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
        TimedLock next = new TimedLock(extended, lock);
        try {
            next.start();
            return Optional.of(next);
        } catch (LockException e) {
            if (lock.isHeld()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void keepFor(Duration time) {
        try {
            lock.keepFor(time.compareTo(SHORTEST) < 0 ? SHORTEST : time);
        } catch (MusterException e) {
            throw new LockException("cannot set the end of the lock " + lockConfiguration.getName(), e);
        }
    }
}
