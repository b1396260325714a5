// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.Position;

/**
 * Delays removals after a restore at another site. The restored registry lacks the instances that are newer than its backup, until
 * their programs have registered again. Not thread-safe.
 */
final class RestoreGuard {
    static final long WAIT_MILLIS = 60_000;

    private String trusted = "";
    private String newest = "";
    private long newestSince;

    /**
     * Adopts the site's epoch for which the previous mirror allowed removals, so that a restore is also detected across
     * a takeover. Does nothing if {@code epoch} is empty.
     */
    void inherit(String epoch) {
        if (!epoch.isEmpty()) {
            trusted = epoch;
        }
    }

    /** Notes the epoch of a list that has just arrived. */
    void saw(Position position, long now) {
        if (!isNewest(position)) {
            newest = epoch(position);
            newestSince = now;
        }
        advance(now);
    }

    /** Whether this position is in the epoch of the last list. No two clusters have the same epoch. */
    boolean isNewest(Position position) {
        return epoch(position).equals(newest);
    }

    void advance(long now) {
        if (!newest.isEmpty() && (trusted.isEmpty() || now - newestSince >= WAIT_MILLIS)) {
            trusted = newest;
        }
    }

    /** Whether an instance that is missing from a list at this position may be treated as removed. */
    boolean allowsRemovals(Position position) {
        return epoch(position).equals(trusted);
    }

    /** Whether removals are delayed now. */
    boolean isWaiting() {
        return !newest.isEmpty() && !newest.equals(trusted);
    }

    String trusted() {
        return trusted;
    }

    private static String epoch(Position position) {
        return Long.toHexString(position.epochId());
    }
}
