// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

/** Takes part in an {@link Election}. The methods are called in turn: elected, lost, elected, lost. */
public interface Candidate {
    /**
     * This process leads now. Runs on a thread of the election and may work there until {@link #onLost} is called.
     *
     * @param token the fencing token, see {@link MusterLock#token}
     */
    void onElected(long token);

    /**
     * This process does not lead any more: end the work at once. Called before another process can be elected, on the client's
     * callback thread, also while {@link #onElected} still runs. The next election begins when both methods have returned. Not
     * called after {@link Election#close}.
     */
    void onLost();
}
