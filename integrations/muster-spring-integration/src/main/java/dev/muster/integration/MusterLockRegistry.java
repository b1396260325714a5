// SPDX-License-Identifier: Apache-2.0
package dev.muster.integration;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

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
 */
public final class MusterLockRegistry implements ExpirableLockRegistry, RenewableLockRegistry {
    /** More locks are only remembered while threads hold them. */
    private static final int CAPACITY = 100_000;

    private final MusterClient client;
    private final String application;
    private final Duration ttl;

    /** By the lower-case name, in the order of use. The registry does not distinguish upper and lower case. */
    private final Map<String, SharedLock> locks = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, SharedLock> eldest) {
            return size() > CAPACITY && !eldest.getValue().isInUse();
        }
    };

    /**
     * Creates a registry whose locks are free 15 s after the end of a killed process.
     *
     * @param client the connection to the registry; the caller closes it
     * @param application the first part of the names of all locks. Instances of the same application exclude each other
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
        this.client = Objects.requireNonNull(client, "client");
        this.application = Objects.requireNonNull(application, "application");
        this.ttl = LockRequest.of(application, "key").ttl(ttl).ttl();
    }

    /**
     * Returns the lock with this key.
     *
     * @throws IllegalArgumentException if the key is not a string
     */
    @Override
    public Lock obtain(Object lockKey) {
        return lock(lockKey);
    }

    private SharedLock lock(Object lockKey) {
        if (!(lockKey instanceof String key)) {
            throw new IllegalArgumentException(
                    "lockKey: " + lockKey + " (expected: a string, which other processes can have, too)");
        }
        LockRequest request = LockRequest.of(application, key).ttl(ttl);
        synchronized (locks) {
            return locks.computeIfAbsent(
                    request.name().toLowerCase(Locale.ROOT), name -> new SharedLock(client, request));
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

    /** Forgets locks that no thread holds and none has acquired within the last {@code age} milliseconds. */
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
