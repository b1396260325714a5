// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import java.util.Locale;

/**
 * A violated guarantee. Immutable.
 *
 * @param guarantee the guarantee
 * @param text the observed and the expected result
 * @param at the {@link System#nanoTime} of the observation
 * @param where the row in the timeline: a client or a watch
 */
public record Violation(Guarantee guarantee, String text, long at, String where) {
    /** The guarantees that a history is checked for. */
    public enum Guarantee {
        /** Acknowledged writes are never lost, and conditional writes are evaluated against the current state. */
        LOST,
        /** No read returns a state that is older than an earlier acknowledged write. */
        STALE,
        /** No number is issued twice. */
        DUP_KEYS,
        /** A watch returns all changes in order. */
        WATCH_GAPS,
        /** No lease ends before its TTL has passed. */
        EARLY_EXPIRIES,
        /** Leases end soon after their TTL has passed. */
        LATE_EXPIRIES,
        /** One client at a time holds a lock, and fencing tokens rise. */
        LOCKS,
        /** While a majority works, clients get what they wait for, and keep what they have. */
        PROGRESS,
        /** No client reports a state that is false. */
        FALSE_STATES,
        /** {@code muster status} reports no healthy cluster while all writes fail. */
        FALSE_HEALTH,
        /** A restore ends all locks and lets tokens rise, and no client goes back behind it. */
        RESTORES,
        /** The check could not decide. */
        UNDECIDED;

        /** Returns whether the check needs the true state of the registry at each moment, which only a simulation knows. */
        public boolean needsSimulation() {
            return this == FALSE_STATES || this == RESTORES;
        }

        /** Returns the name in the output. */
        public String title() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
