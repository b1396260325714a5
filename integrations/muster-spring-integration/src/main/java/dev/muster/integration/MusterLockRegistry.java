// SPDX-License-Identifier: Apache-2.0
package dev.muster.integration;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.integration.util.CheckedCallable;
import org.springframework.integration.util.CheckedRunnable;

/**
 * The locks of an application with several processes, kept in a Muster registry. For aggregators, resequencers and file filters with
 * a shared store, and for {@code LockRegistryLeaderInitiator}.
 *
 * <pre>{@code
 * @Bean
 * LockRegistry locks(MusterClient muster) {
 *     return new MusterLockRegistry(muster, "billing");
 * }
 * }</pre>
 *
 * <p>Locks are reentrant within a thread and have no conditions. While a process runs, its locks are renewed. If a lock is lost all the
 * same, {@code tryLock} returns false to the thread that held it, {@code lock} and {@code unlock} throw a
 * {@link java.util.ConcurrentModificationException}. {@link #token} returns the fencing token. Thread-safe.
 *
 * <p>Supports Spring Integration 6.5 to 7.2. In an interrupted thread, {@code lock()}, {@code tryLock()} and
 * {@code unlock()} work as usual, and the thread stays interrupted. {@code LockRegistryLeaderInitiator} revokes a
 * leader that has lost its lock.
 */
public final class MusterLockRegistry implements ExpirableLockRegistry, RenewableLockRegistry {
    /** The number of cached lock objects above which the least recently used one that no thread is using is evicted. */
    static final int CAPACITY = 100_000;

    private final NamedLock.InUse inUse;
    private final String application;
    private final Duration ttl;

    /** The cached lock objects by lower-case name, the least recently used first. */
    private final Map<String, NamedLock> locks = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * Creates a registry whose locks are free 15 s after the end of a killed process.
     *
     * @param client the connection to the registry; the caller closes it
     * @param application the first part of the names of all locks. Instances of the same application exclude each other. Locks
     *     ignore the namespace of the client, so systems that share a registry need prefixes, as in {@code test.billing}
     */
    public MusterLockRegistry(MusterClient client, String application) {
        this(client, application, LockRequest.DEFAULT_TTL);
    }

    /**
     * Creates a registry.
     *
     * @param ttl how long the locks of a killed process stay locked, see {@link LockRequest#ttl}
     */
    public MusterLockRegistry(MusterClient client, String application, Duration ttl) {
        this.inUse = new NamedLock.InUse(Objects.requireNonNull(client, "client"));
        this.application = Objects.requireNonNull(application, "application");
        this.ttl = LockRequest.of(application, "key").ttl(ttl).ttl();
    }

    /**
     * Returns the lock with this key. Keys that differ only in upper and lower case can be the same lock.
     *
     * @throws IllegalArgumentException if the key is not a string
     */
    @Override
    public Lock obtain(Object lockKey) {
        return lock(lockKey);
    }

    private NamedLock lock(Object lockKey) {
        if (!(lockKey instanceof String key)) {
            throw new IllegalArgumentException(
                    "lockKey: " + lockKey + " (expected: a string, which other processes can have, too)");
        }
        LockRequest request = LockRequest.of(application, key).ttl(ttl);
        synchronized (locks) {
            NamedLock lock = locks.computeIfAbsent(NamedLock.name(request), name -> new NamedLock(request, inUse));
            if (locks.size() > CAPACITY) {
                evictOne();
            }
            return lock;
        }
    }

    /** Skips the locks in use, because one that is held for long, such as that of a leader, stays the least recently obtained one. */
    private void evictOne() {
        Iterator<NamedLock> oldestFirst = locks.values().iterator();
        while (oldestFirst.hasNext()) {
            if (!oldestFirst.next().isInUse()) {
                oldestFirst.remove();
                return;
            }
        }
    }

    /**
     * Returns the fencing token of a lock that the current thread holds: a number that is higher than that of every earlier holder.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public long token(Object lockKey) {
        return lock(lockKey).current().token();
    }

    /**
     * Checks that the current thread still holds the lock. Locks are renewed by themselves.
     *
     * @throws IllegalMonitorStateException if the current thread has not acquired the lock
     * @throws IllegalStateException if the lock is lost
     */
    @Override
    public void renewLock(Object lockKey) {
        if (!lock(lockKey).current().isHeld()) {
            throw new IllegalStateException("the lock " + lockKey + " is lost");
        }
    }

    /** The same as {@link #renewLock(Object)}: a lock is held for as long as its process runs, so no ttl is too short for it. */
    public void renewLock(Object lockKey, Duration customTtl) {
        renewLock(lockKey);
    }

    // The executeLocked overrides keep the declared exception type. Spring Integration 7 has made the interfaces
    // generic, and this class implements their raw types, whose methods would throw Throwable.

    @Override
    public <E extends Throwable> void executeLocked(Object lockKey, CheckedRunnable<E> runnable)
            throws E, InterruptedException {
        ExpirableLockRegistry.super.executeLocked(lockKey, runnable);
    }

    @Override
    public <T, E extends Throwable> T executeLocked(Object lockKey, CheckedCallable<T, E> callable)
            throws E, InterruptedException {
        return ExpirableLockRegistry.super.executeLocked(lockKey, callable);
    }

    @Override
    public <E extends Throwable> void executeLocked(Object lockKey, Duration wait, CheckedRunnable<E> runnable)
            throws E, InterruptedException, TimeoutException {
        ExpirableLockRegistry.super.executeLocked(lockKey, wait, runnable);
    }

    @Override
    public <T, E extends Throwable> T executeLocked(Object lockKey, Duration wait, CheckedCallable<T, E> callable)
            throws E, InterruptedException, TimeoutException {
        return ExpirableLockRegistry.super.executeLocked(lockKey, wait, callable);
    }

    /** Forgets locks that no thread holds and none has used within the last {@code age} milliseconds. */
    @Override
    public void expireUnusedOlderThan(long age) {
        long now = System.nanoTime();
        synchronized (locks) {
            locks.values()
                    .removeIf(lock -> !lock.isInUse()
                            && now - lock.lastUse() >= Duration.ofMillis(age).toNanos());
        }
    }
}
