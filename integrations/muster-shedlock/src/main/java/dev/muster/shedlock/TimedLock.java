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

/** A lock that is held for at most and at least the configured times, which begin with the creation of this object. */
final class TimedLock extends AbstractSimpleLock {
    private static final Duration SHORTEST = Duration.ofMillis(1);

    private final MusterLock lock;
    private final long begin = System.nanoTime();

    TimedLock(LockConfiguration configuration, MusterLock lock) {
        super(configuration);
        this.lock = lock;
    }

    /** Tells the registry the longest time. */
    void start() {
        keepFor(lockConfiguration.getLockAtMostFor());
    }

    /** A scheduler interrupts its threads when it stops. The lock still has to end before the process does. */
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
        // A lock that was taken away waits for this, too.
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
