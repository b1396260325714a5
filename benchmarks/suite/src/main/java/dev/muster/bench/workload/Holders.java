// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

/** Checks that a lock has one holder at a time, and that its tokens rise. Contenders are numbered from 0. Not thread-safe. */
final class Holders {
    /** The holder before the first one. */
    static final int NOBODY = -1;

    private int last = NOBODY;
    private long lastToken = Long.MIN_VALUE;
    private boolean held;

    /**
     * Notes that a contender has acquired the lock. Returns the previous holder.
     *
     * @throws IllegalStateException if the previous holder has not left, or if its token was not lower
     */
    int enter(int contender, long token) {
        int previous = last;
        if (held) {
            throw new IllegalStateException("contenders " + previous + " and " + contender + " hold the lock at once");
        }
        if (token <= lastToken) {
            throw new IllegalStateException(
                    "contender " + contender + " got the token " + token + " (expected: above " + lastToken + ")");
        }
        last = contender;
        lastToken = token;
        held = true;
        return previous;
    }

    /** Notes that the holder is about to release the lock. */
    void leave() {
        held = false;
    }
}
