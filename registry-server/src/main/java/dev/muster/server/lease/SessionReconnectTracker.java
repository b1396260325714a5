// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.core.session.Session;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells a leader whether a fleet of clients is still reconnecting. That can take longer than their leases last. As long as many
 * sessions return, the silence of the others shows only that they wait for their turn. Each session counts once, so clients
 * that reconnect all the time cannot delay expiries. Confined to the event loop.
 */
final class SessionReconnectTracker {
    /** The number of sessions that have to reconnect within {@link #WINDOW} to count as a mass reconnect, which delays lease expiry. */
    static final int FLEET = 100;

    /** The sliding window for counting returns. Longer than a client's timeout for one node plus its pause before it tries the next one. */
    static final Duration WINDOW = Duration.ofSeconds(5);

    /**
     * The time that each session which has not reconnected yet adds to the delay of lease expiry. The sliding window alone is not
     * enough, because a reconnect storm can last longer than the window.
     */
    static final Duration TIME_OF_SESSION = Duration.ofMillis(5);

    /** The longest time for which reconnecting clients can delay lease expiry. */
    static final Duration MAX_RETURN = Duration.ofMinutes(2);

    private final Set<Long> absent = new HashSet<>();
    /** The times of the newest returns, at most {@link #FLEET}. */
    private final ArrayDeque<Long> returns = new ArrayDeque<>();

    private final long start;

    /** Expects the sessions that exist at the start of a term, or when a follower is lost. */
    SessionReconnectTracker(Iterable<Session> sessions, long start) {
        this.start = start;
        sessions.forEach(session -> absent.add(session.id()));
    }

    /** Records a keep-alive that is applied now. */
    void onRenewal(LeaseRenewals renewals, long now) {
        for (int position = 0; position < renewals.size() && !absent.isEmpty(); position++) {
            if (absent.remove(renewals.lease(position))) {
                returns.add(now);
                if (returns.size() > FLEET) {
                    returns.remove();
                }
            }
        }
    }

    boolean isFleetReturning(long now) {
        if (now - start >= MAX_RETURN.toNanos()) {
            absent.clear();
            return false;
        }
        long gracePeriod = absent.size() < FLEET ? 0 : absent.size() * TIME_OF_SESSION.toNanos();
        if (returns.size() < FLEET) {
            return now - start < gracePeriod;
        }
        // Widen the window as the reconnect storm goes on: its last clients have failed most often, and so reconnect
        // slowly.
        long tail = Math.max(WINDOW.toNanos(), (returns.element() - start) / 2);
        return now - returns.element() < Math.max(tail, gracePeriod);
    }
}
