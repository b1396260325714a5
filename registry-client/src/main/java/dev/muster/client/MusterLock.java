// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;

/**
 * A lock that this process has acquired. Thread-safe.
 *
 * <p><b>A lock alone does not protect a resource.</b> A process can be paused for longer than its lock lasts, and continue to
 * write after another process has acquired the lock. Pass the {@link #token} along with each write, and let the resource refuse
 * a token that is lower than one it has seen:
 *
 * <pre>{@code
 * try (MusterLock lock = muster.lock("billing", Duration.ofMinutes(1))) {
 *     // UPDATE billing SET total = ?, fence = ? WHERE id = ? AND fence <= ?
 *     statement.setLong(2, lock.token());
 *     ...
 * }
 * }</pre>
 */
public interface MusterLock extends AutoCloseable {
    /** Returns the name of the lock. */
    String name();

    /**
     * Returns the fencing token: a positive number that is higher than the token of every earlier holder, even after the registry was
     * restored from a backup.
     */
    long token();

    /**
     * Returns whether this process certainly holds the lock. Becomes false, for good, before another process can acquire the lock: on
     * {@link #close}, when the registry was not reachable for two thirds of the lock's ttl, and when the time of {@link #keepFor} is
     * over. If an operator takes the lock away, it becomes false within 2.5 s. The next holder then waits for {@link #close} or until
     * this lock expires, unless the operator skips that wait or the feature level is below 4.
     *
     * <p>The time is that of the monotonic clock, which on Linux stands still while the machine is suspended. After the
     * machine resumes, the result can be true although another process has the lock. Only the fencing token protects a
     * resource then.
     */
    boolean isHeld();

    /**
     * Returns how long {@link #isHeld} stays true if no further renewal succeeds, unless an operator takes the lock away. Zero if the
     * lock is not held. Use it as the timeout of a step that must not outlast the lock.
     */
    Duration remainingTime();

    /**
     * Adds a listener that runs once when the lock is lost, but not when the lock or its client is closed. If it is lost already, the
     * listener runs at once. Each listener runs on a thread of its own. On an overloaded machine the listener can run late, whereas
     * {@link #isHeld} always becomes false in time.
     *
     * @return a subscription; close it to remove the listener
     */
    Subscription onLost(Runnable listener);

    /**
     * Keeps the lock for this time and no longer, whether this process runs or not. From now on the lock is not renewed, and closing
     * the client does not release it; {@link #close} still does. The next call replaces the time. For example, a job that may run
     * once an hour keeps its lock for an hour.
     *
     * <p>If the time is longer than an hour and the process ends, the registry releases the lock an hour later at most. Waits for the
     * registry at most for the request timeout.
     *
     * @throws IllegalArgumentException if the time is not positive
     * @throws MusterException with the reason {@code LEASE_UNKNOWN} if this process does not hold the lock any more. After another
     *     failure it is unknown whether the old time or the new one applies
     */
    void keepFor(Duration time);

    /**
     * Releases the lock, also one that was taken away. Waits for the registry at most for the request timeout. If there is no answer, the client repeats the
     * request in the background, and the lock is free after its ttl or the time of {@link #keepFor} at the latest. A lock that was
     * lost for lack of renewals is not released before its ttl has passed. Calling this method again has no effect.
     */
    @Override
    void close();
}
