// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.Hang;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.storage.DataFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real follower has entries of term 1 that no other node has. The test plays the leader of term 2, with the commit indexes that Ratis
 * puts into requests.
 */
@Timeout(Hang.SECONDS)
final class LostFirstLeaderTest {
    @TempDir
    Path root;

    private RaftGroupFixture group;
    private RaftServer.Division follower;

    @BeforeEach
    void start() {
        group = RaftGroupFixture.loneFollower(root);
        follower = group.replica(0).division();
        // The test sends through the transport of the follower itself.
        follower.getRaftServer().getServerRpc().addRaftPeers(follower.getPeer());
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void heartbeatThatComparesNoEntryCommitsNone() throws IOException {
        send(request(1, -1).addEntries(entry(1, 0)));

        assertThat(send(request(2, 0)).getFollowerCommit()).isEqualTo(-1);

        assertThat(send(request(2, 0).addEntries(entry(2, 0))).getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(follower.getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 0));
    }

    @Test
    void entriesFromTheStartOfTheLogCommitNoneBehindThem() throws IOException {
        send(request(1, -1).addEntries(entry(1, 0)).addEntries(entry(1, 1)));

        assertThat(send(request(2, 1).addEntries(entry(1, 0))).getFollowerCommit())
                .isZero();
    }

    @Test
    void followerThatHasCommittedAnotherEntryThanTheClusterRejoinsWithoutData() throws IOException {
        send(request(1, 0).addEntries(entry(1, 0)));

        send(request(2, 0).setPreviousLog(TermIndex.valueOf(2, 0).toProto()));

        await().untilAsserted(() -> assertThat(group.fatals)
                .singleElement()
                .asString()
                .startsWith("STATE_DIFFERS log differs: this node has committed entry 0 of term 1"));
        group.stop(0);
        try (DataFolder folder = DataFolder.open(root.resolve("disk1"), "n1", "test", new Random(2))) {
            assertThat(folder.quarantineReport()).contains("starts with an empty data folder: log differs");
        }
    }

    @Test
    void followerStaysUnlessBothHaveCommittedDifferentEntries() throws IOException {
        send(request(1, 0).addEntries(entry(1, 0)).addEntries(entry(1, 1)));

        AppendEntriesReplyProto onlyLeaderHasCommitted =
                send(request(2, 1).setPreviousLog(TermIndex.valueOf(2, 1).toProto()));
        AppendEntriesReplyProto onlyFollowerHasCommitted =
                send(request(2, -1).setPreviousLog(TermIndex.valueOf(2, 0).toProto()));

        assertThat(onlyLeaderHasCommitted.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(onlyFollowerHasCommitted.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(group.fatals).isEmpty();
    }

    /** Returns a heartbeat. Each term has another leader. */
    private AppendEntriesRequestProto.Builder request(int term, long commitIndex) {
        RaftPeer leader = PeerAddresses.raftPeer(group.founders.get(term));
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.getId().toByteString())
                        .setReplyId(follower.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                follower.getGroup().getGroupId())))
                .setLeaderTerm(term)
                .setLeaderCommit(commitIndex)
                .addCommitInfos(CommitInfoProto.newBuilder()
                        .setServer(leader.getRaftPeerProto())
                        .setCommitIndex(commitIndex));
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build();
    }

    private AppendEntriesReplyProto send(AppendEntriesRequestProto.Builder request) throws IOException {
        return follower.getRaftServer().getServerRpc().appendEntries(request.build());
    }
}
