// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

/** Takes part in an {@link Election}. The methods are called in turn: elected, lost, elected, lost. */
public interface Candidate {
    /**
     * This process leads now. Runs on a thread of its own and may work there until {@link #onLost} is called. If it throws, the
     * process resigns, and takes part again after 5 s.
     *
     * @param token the fencing token, see {@link MusterLock#token}
     */
    void onElected(long token);

    /**
     * This process does not lead any more: end the work at once. Called before another process can be elected, on a thread of its
     * own, also while {@link #onElected} still runs. The next election begins when both methods have returned.
     *
     * <p>Also called when {@link #onElected} has thrown, and when the client is closed. The lock is then released when both methods
     * have returned, or after 15 s. Not called after {@link Election#close}.
     *
     * <p>The lock of an election has a ttl of 15 s. If the registry does not answer, this method is called after two thirds of the ttl,
     * and the lock is free after the ttl. If an operator revokes the lock, this method is called within 2.5 s, and the lock is free when
     * both methods have returned, or after the ttl. Closing the client waits for this method up to the request timeout; if the methods
     * take longer, the lock is free after the ttl. {@link Election#close} frees the lock at once.
     */
    void onLost();
}
