// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Keeps two nodes that miss their leader at the same moment from splitting the votes. In Ratis each grants the other's pre-vote,
 * and both then wait a whole timeout for the silent third node. With this class, a node either is a candidate itself or supports
 * another candidate, for a short period called a turn. It restricts pre-votes, but never real votes. Thread-safe.
 */
public final class ElectionTurns {
    /**
     * The duration of a turn in nanoseconds: longer than the time from a pre-vote to a vote, and shorter than the time
     * between two rounds of a candidate.
     */
    private final long turn;

    private final LongSupplier nanos;

    @GuardedBy("this")
    private TermIndex ownLog = TermIndex.INITIAL_VALUE;

    @GuardedBy("this")
    private long asksUntil;

    @GuardedBy("this")
    private long standsUntil;

    @GuardedBy("this")
    private long supportsUntil;

    @GuardedBy("this")
    private long deniesUntil;

    private volatile long comparedTerm;
    private volatile long keepsLogUntil;

    public ElectionTurns(Duration electionTimeout, LongSupplier nanos) {
        this.nanos = nanos;
        this.turn =
                Math.min(electionTimeout.toNanos() / 2, Duration.ofMillis(250).toNanos());
        asksUntil = nanos.getAsLong();
        standsUntil = asksUntil;
        supportsUntil = asksUntil;
        deniesUntil = asksUntil;
        keepsLogUntil = asksUntil;
    }

    /** Returns whether this node may begin an election without a pre-vote. */
    synchronized boolean tryToStand(TermIndex lastEntry) {
        if (lasts(supportsUntil)) {
            return false;
        }
        ownLog = lastEntry;
        standsUntil = nanos.getAsLong() + turn;
        // Refuse turns to other nodes for longer, because in a heavily loaded process the first election can take
        // several turns to raise the term.
        deniesUntil = nanos.getAsLong() + 4 * turn;
        return true;
    }

    /**
     * Lets another node start an election without a pre-vote, unless this node has just started one. Returns whether it may. If
     * so, this node does not become a candidate for a short time.
     */
    synchronized boolean grantTurn() {
        if (lasts(deniesUntil)) {
            return false;
        }
        supportsUntil = nanos.getAsLong() + 2 * turn;
        return true;
    }

    /** Records an outgoing vote request. Throws for a pre-vote request while this node supports another candidate. */
    public synchronized void beforeSending(RequestVoteRequestProto request) throws IOException {
        ownLog = TermIndex.valueOf(request.getCandidateLastEntry());
        if (!request.getPreVote()) {
            standsUntil = nanos.getAsLong() + turn;
        } else if (lasts(supportsUntil)) {
            throw new IOException("this node has just granted the pre-vote of another one");
        } else {
            asksUntil = nanos.getAsLong() + turn;
        }
    }

    /**
     * Lets Ratis answer a pre-vote request, or throws if this node is a candidate itself and has precedence. A requester with a
     * longer log always has precedence. Otherwise one with a lower id has it, as long as this node is itself only asking for
     * pre-votes.
     */
    public synchronized RequestVoteReplyProto answerPreVote(
            RequestVoteRequestProto request, CheckedSupplier<RequestVoteReplyProto, IOException> ratis)
            throws IOException {
        boolean isLonger = TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(ownLog) > 0;
        String self = request.getServerRequest().getReplyId().toStringUtf8();
        boolean isLower =
                request.getServerRequest().getRequestorId().toStringUtf8().compareTo(self) < 0;
        if (!isLonger && (lasts(standsUntil) || (lasts(asksUntil) && !isLower))) {
            throw new IOException("this node stands for election itself");
        }
        RequestVoteReplyProto reply = ratis.get();
        if (reply.getServerReply().getSuccess()) {
            supportsUntil = nanos.getAsLong() + turn;
        }
        return reply;
    }

    /**
     * Records that another follower has asked for the last log entry of this node. That follower may be about to start an
     * election to replace the leader of this term.
     */
    public void onLogComparison(long term) {
        comparedTerm = term;
        keepsLogUntil = nanos.getAsLong() + 2 * turn;
    }

    /**
     * Rejects entries from the old leader for a short time after another follower has compared its log with this node's. Further
     * entries would make this node's log the longer one, so that it would refuse its vote to that follower.
     */
    public void beforeAppending(long leaderTerm) throws IOException {
        if (leaderTerm <= comparedTerm && lasts(keepsLogUntil)) {
            throw new IOException("this node expects an election, and takes no entries for a moment");
        }
    }

    private boolean lasts(long until) {
        return nanos.getAsLong() - until < 0;
    }
}
