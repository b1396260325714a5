// SPDX-License-Identifier: Apache-2.0
/**
 * Locks in a cluster below feature level 4, which has no service for them. A lock is a registration under a lease of its own.
 *
 * <p>A client acquires a lock by registering its instance, with the flag {@code absent} (only if it does not exist) and a lease of its
 * own. Waiters watch that instance, and retry in random order. The token is {@code epochOrdinal * 2^48 + incarnation}, and all
 * acquisitions and releases are in the event log. A current client tries the lock service again after 10 s, and once a minute during a
 * wait.
 *
 * <p>From feature level 4 on, while somebody watches a lock, a release leaves the lock free for 500 ms, at most once in 3 s. This gives
 * clients of the legacy protocol a chance against the queue of the lock service: one of them wins at the first release after 3 s, if it
 * needs less than 500 ms for two writes.
 *
 * <p>A holder releases the lock by revoking its lease, or by a deregistration that names its incarnation. Any other
 * deregistration revokes the lock. Unless something else uses the holder's lease, the lease ends too, so that the
 * holder's renewals fail. The lock is then blocked for the whole ttl of that lease, even if the holder stops earlier. A
 * lock without a lease is free at once.
 */
@NullMarked
package dev.muster.client.internal.lock.legacy;

import org.jspecify.annotations.NullMarked;
