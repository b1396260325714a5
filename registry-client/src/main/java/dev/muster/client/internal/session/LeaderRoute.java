// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.loop.EventLoop;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides between the home of the client and the leader. Any node forwards a session, so it stays at the home, also during an election.
 * A busy session moves to the leader, which saves a hop for every request.
 *
 * <p>After an outage all clients return together, and the second connection of each would delay the first one of the others. A session
 * then stays where it is for a random time, which begins again with each slow keep-alive. Confined to the
 * event loop.
 */
final class LeaderRoute {
    /** Longer than a change of the leader takes. */
    static final Duration OUTAGE = Duration.ofSeconds(2);

    static final Duration MIN_STAY = Duration.ofSeconds(15);
    static final Duration MAX_STAY = Duration.ofSeconds(75);

    /** A keep-alive that takes this long shows that the clients have not all returned yet. */
    static final Duration SLOW_KEEP_ALIVE = Duration.ofSeconds(1);

    /** This many quick keep-alives in a row show that the nodes have time again. */
    static final int QUICK_KEEP_ALIVES = 3;

    /** How long a session waits at its node for a new leader, without and with a request that waits, too. */
    static final Duration IDLE_WAIT = Duration.ofSeconds(4);

    static final Duration REQUEST_WAIT = Duration.ofMillis(500);

    private final EventLoop loop;
    private final RequestRate rate;
    private final RandomGenerator random;

    /** Since when the session has no stream, if it has lost one or failed to get one. */
    private @Nullable Long withoutStreamSince;

    /** Set from an outage until a quick keep-alive after this time. */
    private @Nullable Long stayUntil;

    /** Whether the current stream was opened because the previous node named another leader. */
    private boolean redirected;

    private int quickKeepAlives;

    LeaderRoute(EventLoop loop, RandomGenerator random) {
        this.loop = loop;
        this.rate = new RequestRate(loop::nanoTime);
        this.random = random;
    }

    /** Counts answers. Returns whether the session should now move to the leader. */
    boolean requestsAnswered(int count) {
        return rate.add(count);
    }

    boolean wantsLeader() {
        return rate.isBusy();
    }

    /** Returns whether the session has lost its stream so recently that its node may only lack a leader. */
    boolean mayAwaitElection(boolean isIdle) {
        return !wantsLeader()
                && withoutStreamSince != null
                && loop.nanoTime() - withoutStreamSince < (isIdle ? IDLE_WAIT : REQUEST_WAIT).toNanos();
    }

    /** Returns a random pause. All sessions end with their leader, and those that only renew need not return at the same moment. */
    Duration idlePause(Duration ttl) {
        long longest = Math.min(ttl.toNanos() / 20, REQUEST_WAIT.toNanos());
        return Duration.ofNanos(random.nextLong(longest + 1));
    }

    void streamEnded() {
        if (withoutStreamSince == null) {
            withoutStreamSince = loop.nanoTime();
        }
    }

    /** Returns whether the session has been without a stream for so long that all other clients probably are, too. */
    private boolean isOutage() {
        return withoutStreamSince != null && loop.nanoTime() - withoutStreamSince >= OUTAGE.toNanos();
    }

    /**
     * Records that a node has accepted the stream, and returns whether to open another one at the leader now. Two nodes that name each
     * other cause only one redirect.
     *
     * @param forwarded whether that node has named another one as the leader, which this client can use
     */
    boolean redirects(boolean forwarded) {
        if (isOutage()) {
            stay();
        }
        withoutStreamSince = null;
        boolean redirects = forwarded && !redirected && !isRecovering();
        redirected |= redirects;
        return redirects;
    }

    private void stay() {
        quickKeepAlives = 0;
        stayUntil = loop.nanoTime() + random.nextLong(MIN_STAY.toNanos(), MAX_STAY.toNanos());
    }

    void keepAliveAnswered(Duration roundTrip) {
        if (stayUntil == null) {
            return;
        }
        quickKeepAlives++;
        if (roundTrip.compareTo(SLOW_KEEP_ALIVE) >= 0) {
            stay();
        } else if (loop.nanoTime() - stayUntil >= 0) {
            stayUntil = null;
        }
    }

    /** Returns whether all clients are probably returning, so that the session should open no further connection. */
    boolean isRecovering() {
        return isOutage() || stayUntil != null;
    }

    /** Returns whether a slow answer is more likely caused by a reconnect storm than by a node that hangs. */
    boolean expectsSlowAnswers() {
        return isOutage() || (stayUntil != null && quickKeepAlives < QUICK_KEEP_ALIVES);
    }

    /** Records that the current stream works. */
    void progressMade() {
        redirected = false;
    }
}
