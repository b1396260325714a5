// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

/**
 * A call that concerns a lock. A candidate that does not lead counts as a call that acquires. Immutable.
 *
 * @param client the client
 * @param lock the name of the lock
 * @param purpose what the call asks for
 * @param span from the call to its result
 * @param result the result
 */
public record LockCall(String client, String lock, Purpose purpose, Span span, Result result) {
    /** The kinds of calls. */
    public enum Purpose {
        ACQUIRE,
        KEEP
    }

    /** The results of calls. */
    public enum Result {
        DONE,
        /** Another process is said to hold the lock. */
        REFUSED,
        /** The registry is said not to have answered. */
        FAILED,
        /** The caller has given up, or the run has ended. */
        ABANDONED
    }

    @Override
    public String toString() {
        return client + " " + purpose + " " + lock + " " + span + ": " + result;
    }
}
