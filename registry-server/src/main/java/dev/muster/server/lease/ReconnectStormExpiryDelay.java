// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import dev.muster.core.session.Session;
import dev.muster.core.session.Sessions;
import dev.muster.server.replica.Peer;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Decides whether to delay lease expiry because of a reconnect storm: while many sessions reconnect after an election or the loss
 * of a follower ({@link SessionReconnectTracker}), and at any time while many sessions renew late. Dead processes renew nothing, so
 * they never look like a storm. Confined to the event loop.
 *
 * <p>With fewer than 100 sessions there is no storm. If 10,000 are missing, a new leader waits at least 50 s. Renewals are late
 * after more than half of the lease time, and make a storm if 100 sessions renew late within 5 s. All these delays together end
 * after 2 minutes. During a storm, a node admits its newest waiting connections first.
 */
final class ReconnectStormExpiryDelay {
    private SessionReconnectTracker returning;

    /** The times of the newest late renewals, at most {@link SessionReconnectTracker#FLEET}. */
    private final ArrayDeque<Long> lateRenewals = new ArrayDeque<>();

    private long lastCalm;
    private List<Peer> answering = List.of();

    ReconnectStormExpiryDelay(Iterable<Session> sessions, long termStart) {
        this.returning = new SessionReconnectTracker(sessions, termStart);
        this.lastCalm = termStart;
    }

    /** Records which members answer the leader. The clients of one that has stopped answering reconnect together. */
    void onAnswering(List<Peer> members, Sessions sessions, long now) {
        if (!members.containsAll(answering)) {
            returning = new SessionReconnectTracker(sessions.all(), now);
        }
        answering = members;
    }

    /** Records a keep-alive before it is applied to the deadlines. */
    void onRenewal(LeaseRenewals renewals, Deadlines deadlines, Sessions sessions, long now) {
        returning.onRenewal(renewals, now);
        for (int position = 0; position < renewals.size(); position++) {
            Deadlines.Entry lease = renewals.entry(position, deadlines);
            // Count only sessions: clients renew a session after a third of its ttl, so a renewal after half of it is
            // late. Other leases may be renewed on any schedule.
            if (lease != null && lease.isHalfOver(renewals.arrival()) && sessions.get(lease.id) != null) {
                lateRenewals.add(now);
                if (lateRenewals.size() > SessionReconnectTracker.FLEET) {
                    lateRenewals.remove();
                }
            }
        }
    }

    /** Whether expiries have to wait. Called at each tick. A storm that does not end delays expiries only once. */
    boolean delaysExpiries(long now) {
        boolean manyAreLate = lateRenewals.size() == SessionReconnectTracker.FLEET
                && now - lateRenewals.element() < SessionReconnectTracker.WINDOW.toNanos();
        if (!returning.isFleetReturning(now) && !manyAreLate) {
            lastCalm = now;
            return false;
        }
        return now - lastCalm < SessionReconnectTracker.MAX_RETURN.toNanos();
    }
}
