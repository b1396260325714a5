// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.Objects;

/**
 * Describes a lock to acquire, for {@link MusterClient#lock(LockRequest)}. Immutable: each method that takes a value returns a
 * modified copy.
 *
 * @param name the name of the lock, which follows the rules for names of services
 * @param maxWait how long to wait while another process holds the lock; zero to try once
 * @param ttl after this time without contact to the holder, the registry releases the lock
 * @param owner who holds the lock, for operators and other processes; empty for the name, host and process id of the client
 */
public record LockRequest(String name, Duration maxWait, Duration ttl, String owner) {
    /** The {@code ttl} unless another one is set. */
    public static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    private static final Duration MAX_TTL = Duration.ofHours(1);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the name is not allowed, the wait is negative, or the ttl is not between 1 s and 1 h
     */
    public LockRequest {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(maxWait, "maxWait");
        Objects.requireNonNull(ttl, "ttl");
        Objects.requireNonNull(owner, "owner");
        if (!LockNames.isAllowed(name)) {
            throw new IllegalArgumentException(
                    "name of a lock: \"" + name
                            + "\" (expected: 1 to 128 letters, digits, '.', '_', '-', begins and ends with a letter or digit, no '..')");
        }
        if (maxWait.isNegative()) {
            throw new IllegalArgumentException("maxWait: " + maxWait + " (expected: 0 or more)");
        }
        if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw new IllegalArgumentException("ttl: " + ttl + " (expected: 1 s to 1 h)");
        }
    }

    /** Returns a request that tries once. */
    public static LockRequest of(String name) {
        return new LockRequest(name, Duration.ZERO, DEFAULT_TTL, "");
    }

    /**
     * Returns a request that tries once, for the lock {@code application.key}. The key can be any text: one that is not allowed in the
     * name of a service is replaced by its letters and digits and a hash. The same key always gives the same lock.
     */
    public static LockRequest of(String application, String key) {
        return of(LockNames.name(application, key));
    }

    /** Returns a copy that waits up to this time while another process holds the lock. */
    public LockRequest maxWait(Duration newMaxWait) {
        return new LockRequest(name, newMaxWait, ttl, owner);
    }

    /**
     * Returns a copy with another time after which the registry releases the lock of a process that has ended or is not
     * reachable. 1 s to 1 h. The holder counts the lock as lost after two thirds of this time without contact. Use at least
     * 5 s: a new leader of the registry needs up to 2 s.
     *
     * <p>With at least 5 s, a lock survives the crash or hang of one node, regardless of the request timeout, and also
     * behind a load balancer.
     */
    public LockRequest ttl(Duration newTtl) {
        return new LockRequest(name, maxWait, newTtl, owner);
    }

    /** Returns a copy with another description of the owner. Up to 1,024 characters. */
    public LockRequest owner(String newOwner) {
        return new LockRequest(name, maxWait, ttl, newOwner);
    }
}
