// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Lets a leader change the log of this node in the same step in which its term is checked. Thread-safe; the caller runs
 * at most one write at a time, see {@link AppendSerializer}.
 *
 * <p>Ratis 3.3.1 checks the term under the lock of its division, and adds the entries after it has left that lock. In
 * between, this node could vote for a candidate that lacks the entries, and then confirm them (RATIS-2644). It could also
 * become the leader, or commit for a later leader, and the late entries would replace what it has written or committed.
 *
 * <p>So this class holds that lock until the entries are in the log in memory, which each later vote compares. The lock
 * is free while the disk writes them, and the reply does not need it.
 */
final class FollowerLog {
    /** Whether entries in memory have replaced others that the disk still has. */
    private volatile boolean isReplacing;

    /** The index of the last installed snapshot. Ratis sets its flush index to it, also if the log is longer. */
    private volatile long installedIndex = Long.MIN_VALUE;

    /** The last entry of the newest snapshot that a leader has installed. */
    private volatile TermIndex installedEntry = TermIndex.INITIAL_VALUE;

    /** Passes entries to Ratis. The reply follows when the disk has written them. */
    CompletableFuture<AppendEntriesReplyProto> append(RaftServer.Division division, AppendEntriesRequestProto request)
            throws IOException {
        var pendingReply = asFollower(division, request.getServerRequest(), request.getLeaderTerm(), () -> {
            long nextIndex = division.getRaftLog().getNextIndex();
            var reply = appendEntries(division, request);
            isReplacing = request.getEntries(0).getIndex() < nextIndex;
            return reply;
        });
        return pendingReply.whenComplete((reply, failure) -> isReplacing = false);
    }

    /**
     * Passes a heartbeat to Ratis. It commits nothing while entries are being replaced: the flush index still counts the
     * former ones, which a restart would then take for committed.
     */
    CompletableFuture<AppendEntriesReplyProto> heartbeat(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        return asFollower(division, request.getServerRequest(), request.getLeaderTerm(), () -> {
            if (isReplacing) {
                var withoutCommit = request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
                return appendEntries(division, withoutCommit.build());
            }
            return appendEntries(division, request);
        });
    }

    /**
     * Passes a chunk of a snapshot to Ratis. Ratis adopts the members in the request even if it refuses the sender, so
     * those of an earlier term are removed.
     *
     * @throws IOException also while the disk still writes entries of this node's own leadership, because Ratis would
     *     drop these writes (RATIS-2902)
     */
    InstallSnapshotReplyProto install(RaftServer.Division division, InstallSnapshotRequestProto chunk)
            throws IOException {
        return asFollower(division, chunk.getServerRequest(), chunk.getLeaderTerm(), () -> {
            RaftServerProtocol ratis = (RaftServerProtocol) division;
            if (chunk.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
                return ratis.installSnapshot(chunk.toBuilder()
                        .clearLastRaftConfigurationLogEntryProto()
                        .build());
            }
            RaftLog log = division.getRaftLog();
            long flushed = log.getFlushIndex();
            if (flushed < log.getNextIndex() - 1 && flushed != installedIndex) {
                throw new IOException("the disk is still writing earlier entries; try again");
            }
            InstallSnapshotReplyProto reply = ratis.installSnapshot(chunk);
            if (log.getFlushIndex() != flushed) {
                installedIndex = log.getFlushIndex();
            }
            if (reply.getResult() == InstallSnapshotResult.SUCCESS
                    && chunk.getSnapshotChunk().getDone()) {
                installedEntry = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
            }
            return reply;
        });
    }

    /**
     * Returns the reply of Ratis to a candidate, as a refusal if the candidate lacks entries of an installed snapshot. Until
     * the state machine has read that snapshot, Ratis compares the candidate with an earlier one.
     */
    RequestVoteReplyProto checkVote(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        if (TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(installedEntry) >= 0) {
            return reply;
        }
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .build();
    }

    /**
     * Runs the request of a leader under the lock of the division. A candidate first becomes a follower outside of the
     * lock, by a request without content: Ratis then waits for the thread of the election, which may need the lock.
     */
    private static <T> T asFollower(
            RaftServer.Division division,
            RaftRpcRequestProto header,
            long leaderTerm,
            CheckedSupplier<T, IOException> request)
            throws IOException {
        DivisionInfo info = division.getInfo();
        if (!info.isFollower()) {
            var _ = appendEntries(
                    division,
                    AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(header)
                            .setLeaderTerm(leaderTerm)
                            .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                            .setInitializing(true)
                            .build());
        }
        synchronized (division) {
            if (!info.isFollower() && leaderTerm >= info.getCurrentTerm()) {
                throw new IOException("this node has just become a candidate; try again");
            }
            return request.get();
        }
    }

    private static CompletableFuture<AppendEntriesReplyProto> appendEntries(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
    }
}
