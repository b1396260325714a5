// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import dev.muster.core.RegistryState;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.server.raft.Entries;
import dev.muster.server.raft.config.RaftGroupConfig;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Creates requests to n1. A sender is the number in the name of a member. Immutable. */
record Messages(RaftGroupId group, List<RaftPeer> members) {
    RaftPeer member(int number) {
        return members.get(number - 1);
    }

    static LogEntryProto entry(long term, long index) {
        return Entries.at(index, Entries.intact(term)).toBuilder().setTerm(term).build();
    }

    LogEntryProto members(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(members)))
                .build();
    }

    AppendEntriesRequestProto append(
            int sender, long term, @Nullable TermIndex previous, List<LogEntryProto> entries, long commitIndex) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header(sender))
                .setLeaderTerm(term)
                .addAllEntries(entries)
                .setLeaderCommit(commitIndex);
        return (previous == null ? request : request.setPreviousLog(previous.toProto())).build();
    }

    RequestVoteRequestProto vote(int sender, long term, TermIndex lastEntry) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(sender))
                .setCandidateTerm(term)
                .setCandidateLastEntry(lastEntry.toProto())
                .build();
    }

    /** A leader hands its leadership to n1. */
    StartLeaderElectionRequestProto handOver(int sender, TermIndex lastEntry) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(sender))
                .setLeaderLastEntry(lastEntry.toProto())
                .build();
    }

    /** A whole snapshot in one chunk, with members that were written at this index. */
    InstallSnapshotRequestProto snapshot(int sender, TermIndex last, long membersIndex) throws IOException {
        ByteString.Output file = ByteString.newOutput();
        SnapshotCodec.write(
                RegistryState.empty(),
                new SnapshotCodec.Position(RaftGroupConfig.GROUP, last.getTerm(), last.getIndex()),
                file);
        ByteString content = file.toByteString();
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header(sender))
                .setLeaderTerm(last.getTerm())
                .setLastRaftConfigurationLogEntryProto(members(0, membersIndex))
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId(UUID.randomUUID().toString())
                        .setTermIndex(last.toProto())
                        .setDone(true)
                        .addFileChunks(FileChunkProto.newBuilder()
                                .setFilename("sm/snapshot." + last.getTerm() + "_" + last.getIndex())
                                .setData(content)
                                .setFileDigest(
                                        ByteString.copyFrom(MD5FileUtil.newMD5().digest(content.toByteArray())))
                                .setDone(true)))
                .build();
    }

    private RaftRpcRequestProto.Builder header(int sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(member(sender).getId().toByteString())
                .setReplyId(member(1).getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
    }
}
