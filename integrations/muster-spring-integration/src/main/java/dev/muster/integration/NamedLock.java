// SPDX-License-Identifier: Apache-2.0
package dev.muster.integration;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * The lock object that an application obtains. All such objects with the same name use one {@link SharedLock}, including objects that
 * {@code MusterLockRegistry} has evicted from its cache. Thread-safe.
 */
final class NamedLock implements Lock {
    /** The shared locks that a thread holds or on which it is in a call, by lower-case name. Thread-safe. */
    static final class InUse {
        private final MusterClient client;
        private final Map<String, Use> uses = new HashMap<>();

        InUse(MusterClient client) {
            this.client = client;
        }

        private synchronized Use enter(NamedLock lock) {
            Use use = uses.computeIfAbsent(lock.name, name -> new Use(new SharedLock(client, lock.request)));
            use.callers++;
            return use;
        }

        private synchronized void leave(NamedLock lock, Use use) {
            if (--use.callers == 0 && !use.lock.isLocked()) {
                uses.remove(lock.name);
            }
        }

        private synchronized boolean contains(NamedLock lock) {
            return uses.containsKey(lock.name);
        }
    }

    private static final class Use {
        private final SharedLock lock;
        private int callers;

        Use(SharedLock lock) {
            this.lock = lock;
        }
    }

    private interface Call<T, E extends Exception> {
        T on(SharedLock lock) throws E;
    }

    private final LockRequest request;
    private final String name;
    private final InUse inUse;
    private volatile long lastUse = System.nanoTime();

    NamedLock(LockRequest request, InUse inUse) {
        this.request = request;
        this.name = name(request);
        this.inUse = inUse;
    }

    /** Returns the name of the lock in lower case, because the Muster registry ignores case in lock names. */
    static String name(LockRequest request) {
        return request.name().toLowerCase(Locale.ROOT);
    }

    private <T, E extends Exception> T call(Call<T, E> call) throws E {
        Use use = inUse.enter(this);
        try {
            return call.on(use.lock);
        } finally {
            lastUse = System.nanoTime();
            inUse.leave(this, use);
        }
    }

    @Override
    public void lock() {
        call(lock -> {
            lock.lock();
            return lock;
        });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        call(lock -> {
            lock.lockInterruptibly();
            return lock;
        });
    }

    @Override
    public boolean tryLock() {
        return call(SharedLock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return call(lock -> lock.tryLock(time, unit));
    }

    @Override
    public void unlock() {
        call(lock -> {
            lock.unlock();
            return lock;
        });
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("locks between processes have no conditions");
    }

    /** Returns the lock that the current thread has acquired. It may be lost. */
    MusterLock current() {
        return call(SharedLock::current);
    }

    /** Whether a thread holds the lock or waits for it. */
    boolean isInUse() {
        return inUse.contains(this);
    }

    /** When a thread has used this object last, in the time of {@link System#nanoTime}. */
    long lastUse() {
        return lastUse;
    }

    @Override
    public String toString() {
        return "lock " + request.name() + (isInUse() ? " (in use)" : "");
    }
}
