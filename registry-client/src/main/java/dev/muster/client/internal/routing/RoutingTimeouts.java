// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.time.Duration;

/** The timeouts and delays that decide where a client connects. */
public final class RoutingTimeouts {
    /**
     * The minimum step of a {@link SlowNodeSearch}: how long an answer may take before the client probes the node, and the interval
     * between probes. The step is twice the recent response time if that is longer, up to {@link #MAX_STEP}.
     */
    public static final Duration STEP = Duration.ofMillis(75);

    public static final Duration MAX_STEP = Duration.ofMillis(500);
    /**
     * How long the client waits for a node before it moves to another one, if the leader is unchanged. Doubles with each move that
     * brings no answer.
     */
    public static final Duration PATIENCE = Duration.ofSeconds(1);

    public static final Duration MAX_PATIENCE = Duration.ofSeconds(16);
    /**
     * The time allowed for an election. After it, no follower still reports a dead leader, and a {@link SlowNodeSearch} probes less
     * often.
     */
    public static final Duration ELECTION = Duration.ofMillis(1_500);
    /**
     * The timeout of a probe. Also the longest interval between probes, and how long the router may ignore failures on a route while a
     * {@link SlowNodeSearch} examines it.
     */
    public static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    /**
     * The extra delay between two connections that a {@link SlowNodeSearch} opens to an address with several nodes behind it. It is
     * multiplied by a count of the signs of overload or of an election, such as unanswered handshakes.
     */
    public static final Duration WITNESS_HOLD_BACK = Duration.ofMillis(500);

    /** How long a former leader, or a node that was not reached, is tried last. */
    public static final Duration AVOID = Duration.ofSeconds(5);
    /** After a change of the leader, healthy nodes may refuse requests or answer slowly for this time. */
    public static final Duration NEW_TERM = Duration.ofSeconds(1);
    /**
     * How long a session keeps reconnecting to its home node while that node has no leader. {@link #SHORT_ELECTION_WAIT} applies
     * instead during a reconnect storm if a caller is waiting or the lease is running out, because the search for another node is
     * delayed then.
     */
    public static final Duration ELECTION_WAIT = Duration.ofSeconds(4);

    public static final Duration SHORT_ELECTION_WAIT = Duration.ofMillis(500);
    /**
     * If no caller waits for an answer, a session starts a {@link SlowNodeSearch} only when this much of its lease is left, or half of
     * the TTL if that is less.
     */
    public static final Duration LEASE_RESERVE = Duration.ofMillis(2_500);
    /** The bounds of the timeout for connecting and receiving the first frame. A session uses a third of its ttl, within these bounds. */
    public static final Duration MIN_HELLO_TIMEOUT = Duration.ofMillis(500);

    public static final Duration HELLO_TIMEOUT = Duration.ofSeconds(3);
    /** The minimum age of a connection before it is replaced in the hope of reaching another node at the same address. */
    public static final Duration MIN_CONNECTION_AGE = Duration.ofSeconds(1);
    /** A connection without a call for this time is closed. */
    public static final Duration IDLE_CONNECTION = Duration.ofSeconds(25);
    /** If a session has had no stream for this time, the client assumes a reconnect storm, in which all clients reconnect at once. */
    public static final Duration OUTAGE = Duration.ofSeconds(2);
    /**
     * Applies during a reconnect storm: how long a session waits for an answer before it starts a {@link SlowNodeSearch}, and the
     * minimum age of a connection before it is replaced to reach another node at the same address.
     */
    public static final Duration STORM_PATIENCE = Duration.ofSeconds(6);
    /**
     * The bounds of the random time for which a session stays at its node after many clients have reconnected at once. A slow keep-alive
     * restarts that time.
     */
    public static final Duration MIN_STAY = Duration.ofSeconds(15);

    public static final Duration MAX_STAY = Duration.ofSeconds(75);
    public static final Duration SLOW_KEEP_ALIVE = Duration.ofSeconds(1);
    /**
     * How long the home node (the client's default node) must be unchanged before a healthy stream moves there. Also the interval of
     * the probes that keep a connection open.
     */
    public static final Duration SETTLING = Duration.ofSeconds(5);
    /**
     * The bounds of the random time after which a client returns to the node that it chose at its start, so that the clients spread
     * evenly over the nodes again after a failure.
     */
    public static final Duration MIN_RETURN = Duration.ofMinutes(1);

    public static final Duration MAX_RETURN = Duration.ofMinutes(10);
    /**
     * The divisor that gives the delay before a session with a high request rate moves to a new leader. The client's random time
     * between {@link #MIN_RETURN} and {@link #MAX_RETURN} is divided by it, which gives 1.5 to 15 s.
     */
    public static final int RETURN_TO_FOLLOW = 40;

    /**
     * The window in which requests are counted to decide whether a session is busy enough to connect to the leader. The session then
     * counts as busy for {@link #BUSY_AFTERMATH}.
     */
    public static final Duration BUSY_WINDOW = Duration.ofSeconds(2);

    public static final Duration BUSY_AFTERMATH = Duration.ofSeconds(60);
    /**
     * The pause before the client looks again for a node with memory for its views, after it has found none. After it has found one and
     * moved there, the pause is {@link #CAPACITY_MOVE_PAUSE}.
     */
    public static final Duration CAPACITY_PAUSE = Duration.ofSeconds(5);

    public static final Duration CAPACITY_MOVE_PAUSE = Duration.ofSeconds(30);
    /** How late the periodic progress frame of the watch stream may be before the node counts as silent. */
    public static final Duration PROGRESS_GRACE = Duration.ofMillis(1_200);
    /**
     * How long the stream of the views or of an event feed may be silent. Also the minimum interval between two moves of the views
     * that are caused by silence.
     */
    public static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(9);
    /** A view reports a problem if no node has confirmed it for this time. The client has tried another node by then. */
    public static final Duration STALE_VIEW = SILENCE_TIMEOUT.plus(HELLO_TIMEOUT);

    /**
     * How long the views stay at a node whose state is outdated. {@link #LONG_STAY} applies instead if the age of that state is
     * unknown, or if all nodes are outdated.
     */
    public static final Duration SHORT_STAY = Duration.ofMillis(500);

    public static final Duration LONG_STAY = Duration.ofSeconds(6);
    /** The minimum timeout for one attempt of a unary call. */
    public static final Duration MIN_ATTEMPT_TIMEOUT = Duration.ofMillis(100);

    /** The bounds of the delay after which a hedged call also asks the next node. */
    public static final Duration MIN_HEDGE_DELAY = Duration.ofMillis(100);

    public static final Duration MAX_HEDGE_DELAY = Duration.ofMillis(500);

    private RoutingTimeouts() {}

    public static Duration shorter(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }

    public static Duration longer(Duration first, Duration second) {
        return first.compareTo(second) > 0 ? first : second;
    }

    public static Duration clamp(Duration time, Duration least, Duration most) {
        return time.compareTo(least) < 0 ? least : time.compareTo(most) > 0 ? most : time;
    }
}
