// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.internal.v1.PeerView;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects a dead connection for the log entries of one follower. While a reply is overdue, the leader queries the
 * follower on the heartbeat connection. A follower that receives further bytes or works on the request makes progress,
 * however slowly. An idle follower shows that the request or its reply is lost.
 *
 * <p>Only answers count, and not the time between them, so the pause of a process is no evidence. Thread-safe.
 */
final class AppendStallDetector {
    /**
     * The connection for entries is replaced after this many idle answers, in which the follower reports that it
     * neither receives nor processes a request. The number doubles with each replacement, up to a limit, until the
     * follower replies to the entries.
     */
    static final int REPLACE_AFTER = 3;

    /**
     * The number of idle answers after which the follower counts as stalled: a new connection has not helped either.
     */
    static final int STALLED_AFTER = 8;

    private static final int MAX_PATIENCE = 24;

    private final Supplier<Duration> electionTimeout;
    private final LongSupplier nanos;

    @GuardedBy("this")
    private boolean isWaiting;

    @GuardedBy("this")
    private boolean isViewNeeded;

    @GuardedBy("this")
    private boolean wasRejected;

    @GuardedBy("this")
    private long lastQuestion;

    @GuardedBy("this")
    private int idleAnswers;

    @GuardedBy("this")
    private int idleOnConnection;

    @GuardedBy("this")
    private boolean isRepeating;

    @GuardedBy("this")
    private int patience = REPLACE_AFTER;

    @GuardedBy("this")
    private PeerView view = PeerView.getDefaultInstance();

    AppendStallDetector(Supplier<Duration> electionTimeout, LongSupplier nanos) {
        this.electionTimeout = electionTimeout;
        this.nanos = nanos;
    }

    /** Called when the leader connects or sends. A retry does not restart the waiting time. */
    synchronized void onAttempt() {
        if (!isWaiting) {
            isWaiting = true;
            lastQuestion = nanos.getAsLong();
        }
    }

    /**
     * Called when the connection is established. Stops waiting for a reply until the next attempt, because the leader
     * now reads its disk, and the time for that says nothing about the link.
     */
    synchronized void onConnected() {
        isWaiting = false;
    }

    /** Called when the follower has replied or refused, or the leader has nothing to send. */
    synchronized void onSettled() {
        isWaiting = false;
        wasRejected = false;
        idleAnswers = 0;
        idleOnConnection = 0;
        isRepeating = false;
        patience = REPLACE_AFTER;
    }

    /**
     * Called after {@link #onSettled} if the follower has rejected the request. A retry counts as progress only if the
     * follower works on it.
     */
    synchronized void onRejected() {
        wasRejected = true;
    }

    /**
     * Makes the leader query the follower after the next heartbeat even if no reply is overdue. The answer tells which
     * members the follower reaches, and thus whether it could win an election.
     */
    synchronized void requestView() {
        // A pending request causes queries anyway, and additional ones would replace its connection too early.
        isViewNeeded = !isWaiting;
    }

    /**
     * Whether the leader has to query the follower now; if so, the query counts as sent. While a reply is overdue, a
     * query is due every 200 ms with the default election timeout.
     */
    synchronized boolean takeQuestion() {
        long now = nanos.getAsLong();
        boolean isDue = isViewNeeded
                || (isWaiting && now - lastQuestion >= electionTimeout.get().toNanos() / 5 * 2);
        if (isDue) {
            lastQuestion = now;
            isViewNeeded = false;
        }
        return isDue;
    }

    /** Takes the answer of the follower. Returns whether the connection has to be replaced. */
    synchronized boolean onAnswer(PeerView answer) {
        boolean progresses = answer.getBusy() || answer.getPartialBytes() > view.getPartialBytes();
        view = answer;
        if (progresses) {
            wasRejected = false;
            // The first progress after a replacement does not reset the count: a new connection may deliver the
            // beginning of the request again, and then fail like the old one.
            idleAnswers = isRepeating ? idleAnswers : 0;
            isRepeating = false;
            idleOnConnection = 0;
        } else if (isWaiting) {
            idleAnswers++;
            idleOnConnection++;
        }
        if (idleOnConnection < patience) {
            return false;
        }
        idleOnConnection = 0;
        isRepeating = true;
        patience = Math.min(MAX_PATIENCE, 2 * patience);
        return true;
    }

    synchronized boolean isStalled() {
        return idleAnswers >= STALLED_AFTER;
    }

    /** Whether a request is in transit or being written by the follower, as far as the leader knows. */
    synchronized boolean isDelivering() {
        return isWaiting && !wasRejected && !isStalled();
    }

    /** The members that the follower reached at its last answer. */
    synchronized List<String> reached() {
        return view.getReachedList();
    }
}
