// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether messages of the leader wait in the queues of a low-bandwidth link. Such queues also drop heartbeats,
 * and TCP needs seconds to retransmit them, so {@link ElectionTimeouts} are longer meanwhile. Only messages that arrive
 * late count as evidence of congestion: a lost host, a broken link and a single process pause do not. The node that
 * observes the evidence tells the other members. Thread-safe.
 */
public final class CongestionDetector {
    private static final Logger LOG = LoggerFactory.getLogger(CongestionDetector.class);

    /** How long after the last evidence the timeouts begin to shrink again. */
    static final Duration LASTS = Duration.ofSeconds(10);

    /**
     * While there is no leader, congestion is assumed to continue for up to this time after the last evidence of it.
     * Without a leader no new evidence arises, but votes wait in the same queues.
     */
    static final Duration LASTS_WITHOUT_LEADER = Duration.ofSeconds(30);

    /**
     * The minimum delay that counts as congestion. It exceeds the time in which TCP retransmits one lost packet on a
     * fast link.
     */
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(300);

    private static final Duration NOTICE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration HALVING_INTERVAL = Duration.ofSeconds(1);
    private static final int FACTOR = 4;

    private final long lateNanos;
    private final LongSupplier nanos;
    private final FollowerLinkSurvey betterLinks;

    @GuardedBy("this")
    private long lastEvidence;

    @GuardedBy("this")
    private long nextHalving;

    @GuardedBy("this")
    private long nextNotice;

    @GuardedBy("this")
    private boolean isNoticeDue;

    private volatile int factor = 1;

    public CongestionDetector(Duration electionTimeout, LongSupplier nanos) {
        this.lateNanos = Math.max(SHORTEST_DELAY.toNanos(), electionTimeout.toNanos() / 5 * 3);
        this.nanos = nanos;
        this.betterLinks = new FollowerLinkSurvey(electionTimeout, nanos);
        this.nextNotice = nanos.getAsLong();
    }

    /**
     * Called while bytes of a request keep arriving at this follower, which has had no complete message for this time.
     */
    public void onSlowRequest(long silenceNanos) {
        if (silenceNanos >= lateNanos) {
            onEvidence();
        }
    }

    /**
     * Called when a follower has answered a heartbeat of this leader. All times are in nanoseconds.
     *
     * @param previous the round trip of the heartbeat before; a pause of either process delays only one of the two
     * @param unconfirmed the age of the newest request that a majority has answered
     */
    public void onHeartbeat(long roundTrip, long previous, LongSupplier unconfirmed) {
        if (Math.min(roundTrip, previous) >= lateNanos && unconfirmed.getAsLong() >= lateNanos) {
            onEvidence();
        }
    }

    private synchronized void onEvidence() {
        isNoticeDue |= nanos.getAsLong() - nextNotice >= 0;
        onNotice();
    }

    /**
     * Called when another member reports congestion. The notice is not forwarded, so the members cannot prolong each
     * other's congestion.
     */
    public synchronized void onNotice() {
        if (factor == 1) {
            LOG.warn("messages of the leader arrive slowly: a link or a node is overloaded; elections wait longer");
        }
        factor = FACTOR;
        lastEvidence = nanos.getAsLong();
        nextHalving = lastEvidence + LASTS.toNanos();
    }

    /** Called by the {@code CheckTimer}. Returns whether this node has to send a notice to the other members. */
    public synchronized boolean check(boolean hasLeader) {
        long now = nanos.getAsLong();
        if (!hasLeader && now - lastEvidence < LASTS_WITHOUT_LEADER.toNanos()) {
            nextHalving = now + LASTS.toNanos();
        }
        if (factor > 1 && now - nextHalving >= 0) {
            factor /= 2;
            nextHalving = now + HALVING_INTERVAL.toNanos();
            if (factor == 1) {
                LOG.info("messages of the leader no longer arrive slowly");
            }
        }
        if (!isNoticeDue) {
            return false;
        }
        isNoticeDue = false;
        nextNotice = now + NOTICE_INTERVAL.toNanos();
        return true;
    }

    public FollowerLinkSurvey betterLinks() {
        return betterLinks;
    }

    public boolean isPresent() {
        return factor > 1;
    }

    /**
     * The minimum factor by which the election timeouts are lengthened. Like the factor of {@link ElectionTimeouts}, it
     * decreases only by halving.
     */
    int factor() {
        return factor;
    }
}
