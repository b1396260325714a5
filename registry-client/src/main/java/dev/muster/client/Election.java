// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

/**
 * An election in which this process takes part until it is closed. One of all processes that take part leads: the one that holds
 * the {@link MusterLock lock} of the same name. Thread-safe.
 */
public interface Election extends AutoCloseable {
    /** Returns the name of the election. */
    String name();

    /**
     * Returns whether this process certainly leads, see {@link MusterLock#isHeld}. Becomes true immediately before
     * {@link Candidate#onElected} is called.
     */
    boolean isLeader();

    /**
     * Resigns, and takes no further part. If this process leads, end its work as the leader before you call this method. Waits for the
     * registry at most for the request timeout. Calling this method again has no effect.
     */
    @Override
    void close();
}
