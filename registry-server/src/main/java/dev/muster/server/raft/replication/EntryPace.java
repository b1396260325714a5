// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether it pays to wait for further entries for one follower. It does while entries follow each other closely. A lone entry gains
 * nothing by waiting, and its watchers would lose that time. Not thread-safe.
 */
final class EntryPace {
    static final long CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    /** A process that starts makes a few writes in a row, which are no load. */
    static final int CLOSE_IN_A_ROW = 3;

    private long answeredNanos;
    private int closeInARow;

    EntryPace(long now) {
        this.answeredNanos = now;
    }

    /** The follower has answered a request, so the next one can be sent. */
    void onAnswer(long now) {
        answeredNanos = now;
    }

    /** New entries wait for the follower. */
    void onEntries(long now) {
        closeInARow = now - answeredNanos < CLOSE_NANOS ? Math.min(closeInARow + 1, CLOSE_IN_A_ROW) : 0;
    }

    boolean isBusy() {
        return closeInARow == CLOSE_IN_A_ROW;
    }
}
