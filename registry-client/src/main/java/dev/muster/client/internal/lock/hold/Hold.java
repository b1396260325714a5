// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.hold;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The protocol-specific part of a {@link HeldLock}: it sends the requests that renew, keep and release the lock. All times are those of
 * the loop's clock. An operation fails with {@code LEASE_UNKNOWN} if the lock is lost. Confined to the event loop, except for
 * {@link #token}.
 */
public interface Hold {
    /** The message for a lock that is lost because its cluster was replaced by a restored one. */
    String RESTORED = "the registry was restored from a backup";

    /** The bound on clock drift: the clocks of two hosts differ by less than the measured time divided by this number. */
    int CLOCK_DRIFT = 1_000;

    /** The longest time for which the registry keeps a lock. */
    Duration LONGEST_TIME = Duration.ofHours(1);

    /**
     * A successful renewal.
     *
     * @param sent when its request was sent
     * @param safeUntil nobody else gets the lock before this time
     */
    record Renewal(long sent, long safeUntil) {}

    long token();

    /** According to the grant, nobody else gets the lock before this time. */
    long grantedUntil();

    /** The longest time between two renewals or confirmations. */
    Duration longestInterval();

    /** Extends the lock by its ttl. */
    CompletableFuture<Renewal> renew(long deadline);

    /** Confirms that a lock that is held for a fixed time, and thus not renewed, was not taken away. */
    CompletableFuture<?> confirm(long deadline);

    /**
     * Sets the lock to expire at {@code end}, but at most {@link #LONGEST_TIME} from now. The result is the time before which no other
     * process gets the lock. After a failure, the old or the new expiry time may apply. Calls must not overlap.
     */
    CompletableFuture<Long> keep(long end, long deadline);

    /** Releases the lock for good, with the retries of {@link LockContext#release}. A further call returns the same result. */
    CompletableFuture<Void> release();

    /** Starts watching for a loss that no operation reports, and tells the lock of it. */
    default void follow(HeldLock lock) {}

    /** Stops the watching that {@link #follow} has started. */
    default void unfollow() {}

    /** Called when the registry no longer counts this process as the holder. The application may still be working. */
    default void takenAway() {}
}
