// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

/**
 * A point on the way of an operation, in a form that is equal in each run.
 *
 * @param thread the name of the thread, without the numbers that change between runs
 * @param site the method, the line and the action
 * @param occurrence how often such a thread has reached the site in this operation, from 1
 */
record Step(String thread, String site, int occurrence) {
    /** Ends the site of a step at the monitor with which Ratis guards its term, its vote and its role. */
    static final String SERVER_LOCK = " the server lock";

    boolean isAtServerLock() {
        return site.endsWith(SERVER_LOCK);
    }

    boolean isWriteOfLog() {
        return thread.contains("SegmentedRaftLogWorker") && site.matches(".* calls (open|write|force|truncate|move)");
    }

    @Override
    public String toString() {
        return site + " (time " + occurrence + " on " + thread + ")";
    }
}
