// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import dev.muster.server.raft.election.Candidacy;
import dev.muster.server.raft.election.ElectionTurns;
import dev.muster.server.raft.log.EntryVerifier;
import dev.muster.server.raft.preflight.VoteStore;
import dev.muster.server.raft.replication.AppendRequests;
import dev.muster.server.raft.snapshot.SnapshotReceiver;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.transport.Frame;
import dev.muster.server.raft.transport.PeerServer;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes the requests of peers to Ratis and closes gaps in its guarantees. Thread-safe.
 *
 * <ul>
 * <li>Requests for another peer id are refused. A node with an emptied disk listens at the same address as before, and
 * the leader continues to send to its old peer id. Ratis 3.3.1 would accept such a request: the new disk would confirm
 * entries in the name of the old one, and two appenders of the leader would install a snapshot into the same files at
 * the same time.
 * <li>Entries are confirmed only when they are durable. Ratis 3.3.1 confirms repeated entries at once, although a slow
 * disk may still be writing them after the connection broke.
 * <li>No vote or election falls between the check of a leader's term and its change of the log, see {@link FollowerLog}.
 * <li>Entries and snapshots are written one after the other, see {@link AppendSerializer}.
 * <li>A new member votes as soon as it has received the entry that admits it. In Ratis 3.3.1 it starts only when the
 * leader counts it as a member. If the leader fails at that moment, the new member becomes a candidate, finds that it
 * is not a member and closes.
 * <li>No reply is sent before the {@link VoteStore} has stored the vote or the term that it confirms.
 * <li>An entry is committed only if the leader has compared it with its own, see {@link AppendRequests#limitCommitIndex}.
 * <li>Entries are verified before they are stored, see {@link EntryVerifier}.
 * </ul>
 */
public final class PeerRequests implements PeerServer.Handler {
    private final RaftServer server;
    private final VoteStore votes;
    private final FailoverTimings failoverTimings;
    private final FollowerReadiness readiness;
    private final SnapshotReceiver snapshots;
    private final LogDivergence divergence;
    private final EntryVerifier verifier;
    private final ElectionTurns turns;
    private final AppendSerializer writes = new AppendSerializer();
    private final FollowerLog log = new FollowerLog();
    private final HeartbeatReplyCache heartbeats = new HeartbeatReplyCache(System::nanoTime);

    public PeerRequests(
            RaftServer server,
            VoteStore votes,
            FailoverTimings failoverTimings,
            FollowerReadiness readiness,
            SnapshotReceiver snapshots,
            LogDivergence divergence,
            EntryVerifier verifier,
            ElectionTurns turns) {
        this.server = server;
        this.votes = votes;
        this.failoverTimings = failoverTimings;
        this.readiness = readiness;
        this.snapshots = snapshots;
        this.divergence = divergence;
        this.verifier = verifier;
        this.turns = turns;
    }

    @Override
    public CompletableFuture<? extends MessageLite> handle(Frame frame) throws IOException {
        return switch (frame.kind()) {
            case APPEND_ENTRIES ->
                append(AppendRequests.limitCommitIndex(frame.message(AppendEntriesRequestProto.parser())));
            case REQUEST_VOTE -> {
                var request = frame.message(RequestVoteRequestProto.parser());
                checkRecipient(request.getServerRequest());
                if (Candidacy.isLogComparison(request)) {
                    turns.onLogComparison(request.getCandidateTerm() - 1);
                }
                var reply = request.getPreVote() && !Candidacy.isLogComparison(request)
                        ? turns.answerPreVote(request, () -> server.requestVote(request))
                        : server.requestVote(request);
                yield CompletableFuture.completedFuture(log.checkVote(request, reply));
            }
            case INSTALL_SNAPSHOT -> {
                var request = frame.message(InstallSnapshotRequestProto.parser());
                checkRecipient(request.getServerRequest());
                RaftServer.Division division = division(request.getServerRequest());
                yield writes.run(() -> {
                    var reply = snapshots.receive(request, chunk -> log.install(division, chunk));
                    votes.persistTerm(request.getLeaderTerm());
                    return CompletableFuture.completedFuture(reply);
                });
            }
            case START_ELECTION -> {
                var request = frame.message(StartLeaderElectionRequestProto.parser());
                checkRecipient(request.getServerRequest());
                yield CompletableFuture.completedFuture(server.startLeaderElection(request));
            }
            case REFUSAL, HEALTH -> throw new IOException("a frame of kind " + frame.kind() + " is not a request");
        };
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        checkRecipient(request.getServerRequest());
        RaftServer.Division division = division(request.getServerRequest());
        if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
            // Ratis would refuse the request, too, but with a log message for each one.
            throw new IOException("this node stops");
        }
        if (request.getEntriesCount() > 0) {
            turns.beforeAppending(request.getLeaderTerm());
        }
        verifier.verify(request.getEntriesList());
        boolean joining = !request.getInitializing() && !isMember(division);
        AppendEntriesRequestProto adjusted =
                joining ? request.toBuilder().setInitializing(true).build() : request;
        CompletableFuture<AppendEntriesReplyProto> pendingReply = request.getEntriesCount() == 0
                ? heartbeat(division, adjusted)
                : writes.run(() -> log.append(division, adjusted))
                        .thenApply(reply ->
                                requireDurable(reply, division.getRaftLog().getFlushIndex()));
        var _ = pendingReply.thenAccept(reply -> {
            recordLeaderContact(request, reply);
            divergence.check(request, reply, division.getRaftLog());
        });
        votes.persistTerm(request.getLeaderTerm());
        return joining ? pendingReply.thenCompose(reply -> startVoting(division, request, reply)) : pendingReply;
    }

    private CompletableFuture<AppendEntriesReplyProto> heartbeat(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        var repeated = heartbeats.answer(request, division.getInfo().getCurrentTerm());
        return repeated.isPresent()
                ? CompletableFuture.completedFuture(repeated.get())
                : log.heartbeat(division, request).thenApply(reply -> heartbeats.remember(request, reply));
    }

    private void recordLeaderContact(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.NOT_LEADER) {
            if (request.getEntriesCount() > 0) {
                failoverTimings.onEntries();
            }
            failoverTimings.onLeaderContact();
            readiness.onAppendRequest(request.getLeaderTerm(), AppendRequests.commitIndexOfLeader(request));
        }
    }

    /**
     * Starts to vote if the entries have admitted this node. Does not wait for the next heartbeat, because the leader
     * may have failed by then, and a node that has not started cannot vote.
     */
    private CompletableFuture<AppendEntriesReplyProto> startVoting(
            RaftServer.Division division, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (!isMember(division)) {
            return CompletableFuture.completedFuture(reply);
        }
        try {
            return log.heartbeat(division, request.toBuilder().clearEntries().build())
                    .thenApply(started -> reply);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Whether this node votes already, or has received the entry that admits it. */
    private boolean isMember(RaftServer.Division division) {
        return division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING
                || division.getRaftConf().getPeer(server.getId(), RaftPeerRole.FOLLOWER) != null;
    }

    /** Returns the reply if the entries that it confirms are flushed; fails otherwise. */
    static AppendEntriesReplyProto requireDurable(AppendEntriesReplyProto reply, long flushed) {
        if (reply.getResult() == AppendResult.SUCCESS && reply.getMatchIndex() > flushed) {
            throw new CompletionException(new IOException(
                    "the disk is still writing the entries up to " + reply.getMatchIndex() + "; try again"));
        }
        return reply;
    }

    private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
    }

    private void checkRecipient(RaftRpcRequestProto request) throws IOException {
        ByteString recipient = request.getReplyId();
        if (!recipient.equals(server.getId().toByteString())) {
            throw new IOException("this is " + server.getId() + " and not " + recipient.toStringUtf8()
                    + ": the request is for a node with another data folder, which had this address before");
        }
    }
}
