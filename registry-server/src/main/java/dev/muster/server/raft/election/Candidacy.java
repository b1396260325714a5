// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets this node stand for election without waiting for the timers of Ratis. Thread-safe. */
public final class Candidacy {
    private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

    private final RaftServer server;
    private final RaftServer.Division division;
    private final ElectionTurns turns;
    private final BooleanSupplier abstains;
    private final AtomicLong callIds = new AtomicLong();

    public Candidacy(RaftServer server, RaftServer.Division division, ElectionTurns turns, BooleanSupplier abstains) {
        this.server = server;
        this.division = division;
        this.turns = turns;
        this.abstains = abstains;
    }

    /**
     * Starts an election because the leader of this term is gone. Does nothing if the last log entry of this node is
     * not of this term. Sends the same request to the local Ratis server as a leader does in a leadership transfer.
     */
    public void startElection(Leadership ended, String why) {
        DivisionInfo info = division.getInfo();
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        RaftPeerId leader = info.getLeaderId();
        if (info.getCurrentTerm() != ended.term() || leader == null || last == null || last.getTerm() != ended.term()) {
            return;
        }
        if (info.isFollower() && !abstains.getAsBoolean() && turns.tryToStand(last)) {
            LOG.info("the leader {} {}; this node starts an election", ended.leader(), why);
            startElection(leader, last);
        }
    }

    /** Starts an election if this node is in the term 0, in which no log has entries. */
    public void startFirstElection() {
        if (division.getInfo().getCurrentTerm() == 0) {
            startElection(server.getId(), TermIndex.valueOf(0, 0));
        }
    }

    private void startElection(RaftPeerId leader, TermIndex last) {
        try {
            server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(header(leader, server.getId()))
                    .setLeaderLastEntry(last.toProto())
                    .build());
        } catch (IOException e) {
            LOG.warn("starting an election failed; the election timeouts apply: {}", e.toString());
        }
    }

    /**
     * Compares the log of another member with the log of this node: positive if the other one is longer, negative if it
     * is shorter, 0 if they are equal or the member does not answer.
     *
     * <p>Sends a pre-vote request, because its reply contains the last log entry. The request does not contain a last
     * entry of the candidate, so the member refuses the vote. A granted vote would restart its election timeout.
     */
    public int compareLog(Peer other) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            return 0;
        }
        try {
            RequestVoteReplyProto reply = server.getServerRpc()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(header(
                                    server.getId(),
                                    PeerAddresses.raftPeer(other).getId()))
                            .setCandidateTerm(last.getTerm() + 1)
                            .setPreVote(true)
                            .build());
            return TermIndex.valueOf(reply.getLastEntry()).compareTo(last);
        } catch (IOException noAnswer) {
            return 0;
        }
    }

    /** Whether the request was sent by {@link #compareLog} and does not belong to an election. */
    public static boolean isLogComparison(RequestVoteRequestProto request) {
        return request.getPreVote() && !request.hasCandidateLastEntry();
    }

    private RaftRpcRequestProto.Builder header(RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(division.getGroup().getGroupId()))
                .setCallId(callIds.incrementAndGet());
    }
}
