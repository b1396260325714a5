// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when a majority last confirmed the leadership of this node. Provides the read barrier for linearizable reads,
 * and the time without a quorum after which an isolated leader steps down. The correctness of the barrier does not
 * depend on clocks.
 *
 * <p>Every append request carries a ticket: the value of a counter when the request was created. A reply confirms the
 * ticket if its result is not NOT_LEADER and its term is the term of the request. The follower then still followed this
 * leader at some moment after the ticket was drawn. A barrier draws a new ticket and completes when a majority has
 * confirmed this ticket or a later one. No voter of that majority had voted for another leader when the barrier
 * started, so no other leader can have acknowledged a write before it (Ongaro, Consensus: Bridging Theory and Practice,
 * section 6.4, with tickets in place of a heartbeat round).
 *
 * <p>A barrier asks only the {@link FastestFollower} if there is one. If that hangs, {@link #retryRound} asks the others.
 *
 * <p>The read index and the leader lease of Ratis are not used. Its read index does not verify the leadership again for
 * a commit index that was confirmed before, and its lease is renewed by any reply, even NOT_LEADER.
 *
 * <p>Thread-safe. One instance serves all terms of a node; {@link #beginTerm} and {@link #endTerm} delimit each
 * leadership.
 */
public final class LeaderConfirmations {
    private final RaftPeerId self;
    private final Supplier<RaftConfiguration> configuration;
    private final LongSupplier nanoClock;
    private final AtomicLong tickets = new AtomicLong();
    private final Map<RaftPeerId, Follower> followers = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final Queue<Waiter> waiters = new ArrayDeque<>();

    private final RuntimeException notLeaderError;
    // The follower that confirms the leadership first is tracked separately from the one that stores entries first,
    // because a follower with a slow disk may still be the first to confirm.
    private final FastestFollower confirming;
    private final FastestFollower storing;

    @GuardedBy("this")
    private long newestTerm = -1;

    @GuardedBy("this")
    private long term = -1;

    @GuardedBy("this")
    private long termStartNanos;

    @GuardedBy("this")
    private @Nullable RuntimeException endError;

    @GuardedBy("this")
    private long roundTicket;

    public LeaderConfirmations(
            RaftPeerId self,
            Supplier<RaftConfiguration> configuration,
            LongSupplier nanoClock,
            RuntimeException notLeaderError) {
        this.self = self;
        this.configuration = configuration;
        this.nanoClock = nanoClock;
        this.notLeaderError = notLeaderError;
        this.confirming = new FastestFollower(configuration, nanoClock);
        this.storing = new FastestFollower(configuration, nanoClock);
    }

    private record Waiter(long ticket, CompletableFuture<Void> done) {}

    /**
     * The ticket of an append request: the value of the ticket counter when the request was created, and the monotonic
     * time of that moment. A reply to the request confirms the read barriers whose tickets are not higher.
     */
    public record Ticket(long number, long nanos) {}

    /** The confirmations of one follower. Thread-safe. */
    private static final class Follower {
        private volatile @Nullable LogAppender appender;
        private volatile long confirmedTicket;
        private volatile long confirmedNanos = Long.MIN_VALUE;
        private volatile long answeredNanos = Long.MIN_VALUE;

        private synchronized boolean confirmedSince(long nanos) {
            return confirmedNanos != Long.MIN_VALUE && confirmedNanos - nanos >= 0;
        }

        private synchronized void confirm(Ticket ticket, long now) {
            answeredNanos = now;
            confirmedTicket = Math.max(confirmedTicket, ticket.number);
            if (confirmedNanos == Long.MIN_VALUE || ticket.nanos - confirmedNanos > 0) {
                confirmedNanos = ticket.nanos;
            }
        }
    }

    /**
     * Starts a term of this node. Has no effect if the term has already started or ended. Barriers of an earlier term fail: another
     * node may have led in between.
     */
    public void beginTerm(long newTerm) {
        List<Waiter> outdated;
        synchronized (this) {
            if (newTerm <= newestTerm) {
                return;
            }
            newestTerm = newTerm;
            term = newTerm;
            termStartNanos = nanoClock.getAsLong();
            roundTicket = 0;
            confirming.reset();
            storing.reset();
            outdated = takeWaiters();
        }
        outdated.forEach(waiter -> waiter.done.completeExceptionally(notLeaderError));
    }

    /** Tracks the follower that stores entries first. Its request numbers are log indexes. */
    FastestFollower storing() {
        return storing;
    }

    /**
     * Ends the leadership of this node in all terms up to this one. All waiting barriers fail with the error. Has no effect if a later
     * term has started: appenders start a term at once, and its end is reported by another thread.
     */
    public void endTerm(long endedTerm, RuntimeException error) {
        List<Waiter> failed;
        synchronized (this) {
            if (endedTerm < newestTerm) {
                return;
            }
            newestTerm = endedTerm;
            term = -1;
            endError = error;
            failed = takeWaiters();
        }
        failed.forEach(waiter -> waiter.done.completeExceptionally(error));
    }

    @GuardedBy("this")
    private List<Waiter> takeWaiters() {
        List<Waiter> taken = List.copyOf(waiters);
        waiters.clear();
        return taken;
    }

    /** Sets the appender of a follower. Confirmations that an earlier appender received remain valid for their term. */
    public void setAppender(RaftPeerId follower, LogAppender appender) {
        follower(follower).appender = appender;
    }

    /** The last log entry that the follower has confirmed to this leader; 0 before it has confirmed any. */
    public long matchIndex(RaftPeerId follower) {
        LogAppender appender = follower(follower).appender;
        return appender == null ? 0 : Math.max(0, appender.getFollower().getMatchIndex());
    }

    /** Draws a ticket. Must be called before the request is created. */
    public Ticket ticket() {
        return new Ticket(tickets.get(), nanoClock.getAsLong());
    }

    /** Called for each reply. Confirms the ticket of the request if the follower still followed this node. */
    public void onReply(RaftPeerId follower, Ticket ticket, long requestTerm, AppendEntriesReplyProto reply) {
        if (confirms(reply, requestTerm)) {
            follower(follower).confirm(ticket, nanoClock.getAsLong());
            confirming.onAnswer(follower, ticket.number, ticket.number);
            releaseWaiters();
        }
    }

    private synchronized boolean confirms(AppendEntriesReplyProto reply, long requestTerm) {
        return reply.getResult() != AppendResult.NOT_LEADER && reply.getTerm() == requestTerm && requestTerm == term;
    }

    /**
     * Completes when a majority has confirmed the leadership of this node in this term after this call. A later term does
     * not count, because the node may not have applied the writes of the leaders in between.
     */
    public CompletableFuture<Void> barrier(long ledTerm) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean startsRound;
        synchronized (this) {
            if (term != ledTerm) {
                done.completeExceptionally(endError != null ? endError : notLeaderError);
                return done;
            }
            waiters.add(new Waiter(tickets.incrementAndGet(), done));
            startsRound = roundTicket == 0;
            if (startsRound) {
                startRound();
            }
        }
        if (startsRound) {
            // A single node is a majority.
            releaseWaiters();
        }
        return done;
    }

    public synchronized boolean hasWaitingBarriers() {
        return !waiters.isEmpty();
    }

    /**
     * Asks all members again to confirm the leadership, provided that read barriers are waiting. A request may have been lost, or the
     * fastest follower may hang.
     */
    public synchronized void retryRound() {
        if (!waiters.isEmpty()) {
            roundTicket = tickets.get();
            requestConfirmations();
        }
    }

    @GuardedBy("this")
    private void startRound() {
        roundTicket = tickets.get();
        RaftPeerId fastest = confirming.get();
        if (fastest == null) {
            requestConfirmations();
        } else {
            requestConfirmation(fastest);
        }
    }

    private void releaseWaiters() {
        List<Waiter> released = new ArrayList<>();
        synchronized (this) {
            if (waiters.isEmpty()) {
                return;
            }
            long confirmed = confirmedByMajority(configuration.get());
            // The waiters are ordered by their tickets.
            for (Waiter first = waiters.peek(); first != null && first.ticket <= confirmed; first = waiters.peek()) {
                released.add(waiters.remove());
            }
            if (waiters.isEmpty()) {
                roundTicket = 0;
            } else if (roundTicket <= confirmed) {
                startRound();
            }
        }
        released.forEach(waiter -> waiter.done.complete(null));
    }

    /**
     * The highest ticket that a majority has confirmed; during a membership change, a majority of both configurations.
     */
    private long confirmedByMajority(RaftConfiguration conf) {
        long current = confirmedByMajorityOf(conf.getCurrentPeers());
        return conf.getPreviousPeers().isEmpty()
                ? current
                : Math.min(current, confirmedByMajorityOf(conf.getPreviousPeers()));
    }

    private long confirmedByMajorityOf(Collection<RaftPeer> peers) {
        long[] tickets = peers.stream()
                .mapToLong(peer -> peer.getId().equals(self) ? Long.MAX_VALUE : follower(peer.getId()).confirmedTicket)
                .sorted()
                .toArray();
        return tickets.length == 0 ? 0 : tickets[(tickets.length - 1) / 2];
    }

    /** The time in nanoseconds for which no majority has confirmed the leadership; 0 if this node is not the leader. */
    public long unconfirmedNanos() {
        return ageAtMajority(follower -> follower.confirmedNanos);
    }

    /**
     * Like {@link #unconfirmedNanos}, but measured from the arrival of the replies instead of the creation of their
     * requests. {@link #unconfirmedNanos} can reach two round trips although every heartbeat is answered. This value,
     * however, proves nothing about the leadership.
     */
    public long silenceNanos() {
        return ageAtMajority(follower -> follower.answeredNanos);
    }

    private synchronized long ageAtMajority(ToLongFunction<Follower> time) {
        if (term < 0) {
            return 0;
        }
        RaftConfiguration conf = configuration.get();
        long nanos = ageAtMajorityOf(conf.getCurrentPeers(), time);
        return conf.getPreviousPeers().isEmpty()
                ? nanos
                : Math.max(nanos, ageAtMajorityOf(conf.getPreviousPeers(), time));
    }

    /** Requests a confirmation from all members. {@link #confirmedSince} returns the result. */
    public void requestConfirmations() {
        others(configuration.get()).forEach(this::requestConfirmation);
    }

    private void requestConfirmation(RaftPeerId peer) {
        LogAppender appender = follower(peer).appender;
        if (appender != null) {
            appender.triggerHeartbeat();
        }
    }

    /** The members, including this node, that have confirmed the leadership in reply to a request after this time. */
    public synchronized Set<RaftPeerId> confirmedSince(long nanos) {
        return configuration.get().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(member -> member.equals(self) || follower(member).confirmedSince(nanos))
                .collect(Collectors.toSet());
    }

    @GuardedBy("this")
    private long ageAtMajorityOf(Collection<RaftPeer> peers, ToLongFunction<Follower> time) {
        long now = nanoClock.getAsLong();
        long termAge = now - termStartNanos;
        long[] nanos = peers.stream()
                .mapToLong(peer -> peer.getId().equals(self)
                        ? 0
                        : ageInTerm(time.applyAsLong(follower(peer.getId())), now, termAge))
                .sorted()
                .toArray();
        return nanos.length == 0 ? 0 : nanos[nanos.length / 2];
    }

    private static long ageInTerm(long time, long now, long sinceTermStart) {
        return time == Long.MIN_VALUE ? sinceTermStart : Math.min(sinceTermStart, now - time);
    }

    private List<RaftPeerId> others(RaftConfiguration conf) {
        return conf.getAllPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(self))
                .toList();
    }

    private Follower follower(RaftPeerId peer) {
        return followers.computeIfAbsent(peer, id -> new Follower());
    }
}
