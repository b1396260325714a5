// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** What a leader learns about the other members from their replies to its log entries. Thread-safe. */
public final class MemberReplies {
    private static final long POLL_MILLIS = 50;
    private static final long ENTRY_POLL_MILLIS = 5;

    private final String self;
    private final LeadershipTracker leadership;
    private final LeaderConfirmations contact;
    private final GroupAdmin admin;
    private final ElectionTimeouts timeouts;

    public MemberReplies(
            String self,
            LeadershipTracker leadership,
            LeaderConfirmations contact,
            GroupAdmin admin,
            ElectionTimeouts timeouts) {
        this.self = self;
        this.leadership = leadership;
        this.contact = contact;
        this.admin = admin;
        this.timeouts = timeouts;
    }

    /** All members except this node. */
    public List<Peer> others() {
        return admin.members().stream()
                .filter(peer -> !peer.node().equals(self))
                .toList();
    }

    /** All other members, and whether they have answered this leader within the election timeout. */
    List<CommitProgress.Follower> followers() {
        Set<RaftPeerId> confirmed =
                contact.confirmedSince(System.nanoTime() - timeouts.max().toNanos());
        return others().stream()
                .map(peer -> new CommitProgress.Follower(
                        peer, confirmed.contains(idOf(peer)), contact.matchIndex(idOf(peer))))
                .toList();
    }

    /**
     * The number of log entries that each other member has not confirmed to this leader; 0 on other nodes.
     *
     * @param last the index of the last log entry
     */
    public Map<String, Long> lag(long last) {
        long expected = leadership.current().leads() ? last : 0;
        return others().stream()
                .collect(Collectors.toMap(
                        Peer::node, peer -> Math.max(0, expected - contact.matchIndex(idOf(peer))), Math::max));
    }

    /**
     * Returns the members that answer now, this node included. Completes when all have answered, or after the longest
     * election timeout. Fails if this node is not the leader.
     */
    public CompletableFuture<List<Peer>> answering() {
        long started = System.nanoTime();
        contact.requestConfirmations();
        return answeringSince(started);
    }

    private CompletableFuture<List<Peer>> answeringSince(long started) {
        if (!leadership.current().leads()) {
            return CompletableFuture.failedFuture(leadership.notLeaderError());
        }
        Set<RaftPeerId> confirmed = contact.confirmedSince(started);
        List<Peer> members = admin.members();
        List<Peer> answering =
                members.stream().filter(peer -> confirmed.contains(idOf(peer))).toList();
        if (answering.size() == members.size()
                || System.nanoTime() - started > timeouts.max().toNanos()) {
            return CompletableFuture.completedFuture(answering);
        }
        return new CompletableFuture<@Nullable Void>()
                .completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(timeout -> answeringSince(started));
    }

    /**
     * Completes when the member has confirmed this log entry. Fails at once if the member does not answer, and otherwise after the longest
     * election timeout.
     */
    CompletableFuture<Void> awaitEntry(Peer member, long index) {
        return awaitEntry(member, index, System.nanoTime() + timeouts.max().toNanos());
    }

    private CompletableFuture<Void> awaitEntry(Peer member, long index, long deadline) {
        if (!leadership.current().leads()) {
            return CompletableFuture.failedFuture(leadership.notLeaderError());
        }
        if (followers().stream().noneMatch(follower -> follower.peer().equals(member) && follower.answers())) {
            return unavailable("the leader gets no answer from " + member.node());
        }
        long missing = index - contact.matchIndex(idOf(member));
        if (missing <= 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (System.nanoTime() - deadline > 0) {
            return unavailable(member.node() + " is " + missing + " log entries behind the leader");
        }
        return new CompletableFuture<@Nullable Void>()
                .completeOnTimeout(null, ENTRY_POLL_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(timeout -> awaitEntry(member, index, deadline));
    }

    private static CompletableFuture<Void> unavailable(String problem) {
        return CompletableFuture.failedFuture(ReplicaException.of(
                Reason.REASON_UNAVAILABLE, problem + " (expected: a member that serves; see 'muster status')"));
    }

    private static RaftPeerId idOf(Peer peer) {
        return PeerAddresses.raftPeer(peer).getId();
    }
}
