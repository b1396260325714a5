// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Reads and corrects the commit indexes in an append request. Stateless. */
public final class AppendRequests {
    private AppendRequests() {}

    /**
     * Lowers the commit index to the last entry that the request compares with the log of the follower. Beyond that entry, the
     * follower may have entries of another leader, which it must not commit.
     *
     * <p>Ratis 3.3.1 counts a missing previous entry as index 0 instead of -1, so it allows one entry too many. Leader and follower
     * both apply this correction, because the other node may run an earlier release.
     */
    public static AppendEntriesRequestProto limitCommitIndex(AppendEntriesRequestProto request) {
        long compared = lastComparedIndex(request);
        return request.getLeaderCommit() <= compared
                ? request
                : request.toBuilder().setLeaderCommit(compared).build();
    }

    /** The commit index of the leader itself. {@code getLeaderCommit()} is limited to the log of the recipient. */
    public static long commitIndexOfLeader(AppendEntriesRequestProto request) {
        ByteString sender = request.getServerRequest().getRequestorId();
        return request.getCommitInfosList().stream()
                .filter(known -> known.getServer().getId().equals(sender))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .reduce(request.getLeaderCommit(), Math::max);
    }

    private static long lastComparedIndex(AppendEntriesRequestProto request) {
        if (request.getEntriesCount() > 0) {
            return request.getEntries(request.getEntriesCount() - 1).getIndex();
        }
        return request.hasPreviousLog() ? request.getPreviousLog().getIndex() : RaftLog.INVALID_LOG_INDEX;
    }
}
