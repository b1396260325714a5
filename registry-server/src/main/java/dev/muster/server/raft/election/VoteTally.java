// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Counts the votes for this node a second time. Ratis 3.3.1 makes the node the leader some time after it has counted
 * them, and checks only that the node is a candidate. If that thread is delayed, the node may be a candidate of a later
 * term, which it has not won. Thread-safe.
 */
public final class VoteTally {
    @GuardedBy("this")
    private long term;

    @GuardedBy("this")
    private final Set<RaftPeerId> voters = new HashSet<>();

    /** Records the reply to a request of this node. Must be called before Ratis gets the reply. */
    public synchronized void onReply(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        if (request.getPreVote() || !reply.getServerReply().getSuccess() || request.getCandidateTerm() < term) {
            return;
        }
        if (request.getCandidateTerm() > term) {
            term = request.getCandidateTerm();
            voters.clear();
        }
        voters.add(RaftPeerId.valueOf(reply.getServerReply().getReplyId()));
    }

    /** Whether this node may lead the term. As in Ratis, the only member needs no vote of the second one that it adds. */
    public synchronized boolean hasWon(RaftPeerId self, long ledTerm, RaftConfiguration members) {
        Set<RaftPeerId> votes = new HashSet<>(ledTerm == term ? voters : Set.of());
        votes.add(self);
        Collection<RaftPeer> previous = members.getPreviousPeers();
        boolean addsSecond = previous.size() == 1 && members.getCurrentPeers().size() == 2;
        return (previous.isEmpty() || isMajority(votes, previous))
                && (addsSecond || isMajority(votes, members.getCurrentPeers()));
    }

    private static boolean isMajority(Set<RaftPeerId> votes, Collection<RaftPeer> members) {
        return members.stream().map(RaftPeer::getId).filter(votes::contains).count() > members.size() / 2;
    }
}
