// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.internal.v1.PeerView;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides whether the connection for the entries of one follower delivers. While a reply is overdue, the leader asks the
 * follower on the connection of the heartbeats. A follower that receives further bytes or works on the request makes
 * progress, however slowly. An idle follower shows that the request or its reply is lost.
 *
 * <p>Only answers count, and not the time between them, so the pause of a process is no evidence. Thread-safe.
 */
final class EntryFlow {
    /** After so many idle answers the connection is replaced. The number doubles until a reply arrives. */
    static final int REPLACE_AFTER = 3;

    /** After so many a new connection has not helped either. */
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

    EntryFlow(Supplier<Duration> electionTimeout, LongSupplier nanos) {
        this.electionTimeout = electionTimeout;
        this.nanos = nanos;
    }

    /** The leader connects or sends. A repeated attempt continues the wait. */
    synchronized void onAttempt() {
        if (!isWaiting) {
            isWaiting = true;
            lastQuestion = nanos.getAsLong();
        }
    }

    /** The leader reads its disk, for which the link is not to blame. */
    synchronized void onConnected() {
        isWaiting = false;
    }

    /** The follower has replied or refused, or the leader has nothing to send. */
    synchronized void onSettled() {
        isWaiting = false;
        wasRejected = false;
        idleAnswers = 0;
        idleOnConnection = 0;
        isRepeating = false;
        patience = REPLACE_AFTER;
    }

    /** The follower has not taken the request that has just settled. A repetition is no progress unless the follower works on it. */
    synchronized void onRejected() {
        wasRejected = true;
    }

    /** Causes a question after the next heartbeat, because the leader has to know which members the follower reaches. */
    synchronized void requestView() {
        // A request that waits causes questions anyway, and further ones would shorten its patience.
        isViewNeeded = !isWaiting;
    }

    /** Whether the leader has to ask the follower now. With the default timeout, it asks every 200 ms. */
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
            // A new connection may deliver the beginning of the request again, and then fail like the old one.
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

    /** Whether a request is on its way to the follower or to its disk, as far as the leader knows. */
    synchronized boolean isDelivering() {
        return isWaiting && !wasRejected && !isStalled();
    }

    /** The members that the follower reached at its last answer. */
    synchronized List<String> reached() {
        return view.getReachedList();
    }
}
