// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A lock that is not free.
 *
 * @param name the name of the lock
 * @param owner the process that has acquired it, as it describes itself
 * @param token the fencing token, see {@link MusterLock#token}
 * @param since when the process acquired the lock, according to the leader's clock
 * @param revoked whether the lock was taken away from this process, and is not granted again until the process releases it or it expires
 * @param kept whether the lock is held for a fixed time instead of being renewed, see {@link MusterLock#keepFor}; false if
 *     {@code remainingTime} is empty
 * @param remainingTime the time until the lock expires without a renewal; empty if the holder acquired the lock by registering the
 *     instance that represents it
 * @param waiters the number of contenders in the queue
 */
public record LockStatus(
        String name,
        String owner,
        long token,
        Instant since,
        boolean revoked,
        boolean kept,
        Optional<Duration> remainingTime,
        OptionalInt waiters) {}
