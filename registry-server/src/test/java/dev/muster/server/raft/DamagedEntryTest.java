// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.UnsafeByteOperations;
import dev.muster.core.apply.CommandResult;
import dev.muster.internal.v1.Command;
import dev.muster.server.CapturedLog;
import dev.muster.server.Hang;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.raft.log.Batch;
import dev.muster.server.raft.log.LogWriter;
import dev.muster.server.raft.state.OfflineStateReader;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.v1.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real replicas, of which one or all have a damaged copy of a log entry. */
@Tag("system")
@Timeout(Hang.SECONDS)
final class DamagedEntryTest {
    @TempDir
    Path root;

    private final CapturedLog log = new CapturedLog();

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void followerRefusesADamagedTransferAndTakesItsRepetition() throws IOException {
        try (RaftGroupFixture group = RaftGroupFixture.loneFollower(root)) {
            assertThatThrownBy(() -> send(group, Entries.damaged(1))).hasMessageContaining("wrong checksum");
            assertThat(group.replica(0).division().getRaftLog().getNextIndex()).isZero();

            assertThat(send(group, Entries.intact(1)).getResult()).isEqualTo(AppendResult.SUCCESS);
            await().until(() -> group.replica(0).located().index() == 0);
            assertThat(log.containing("is skipped")).isEmpty();
        }
    }

    @Test
    void leaderYieldsInsteadOfReplicatingItsDamagedCopy() throws IOException {
        try (RaftGroupFixture group = startGroup(3)) {
            int first = group.awaitLeader();
            RaftReplica leader = group.replica(first);

            assertThatThrownBy(
                            append(leader, Entries.damaged(leader.leadership().term()))::join)
                    .hasMessageContaining("the leadership ended");

            assertThat(group.awaitLeader()).isNotEqualTo(first);
            assertAllHave(group, 1, 0, 1, 2);
            assertThat(log.containing("is skipped")).isEmpty();
        }
    }

    @Test
    void laggingFollowerGetsAWriteWhoseCopyInTheMemoryOfTheLeaderIsDamaged() throws IOException {
        try (RaftGroupFixture group = startGroup(3)) {
            int first = group.awaitLeader();
            RaftReplica leader = group.replica(first);
            group.stop((first + 1) % 3);
            byte[] entry = Entries.intact(leader.leadership().term());
            append(leader, entry).join();

            Entries.damage(entry);
            group.restart((first + 1) % 3);

            assertAllHave(group, 2, 0, 1, 2);
            assertThat(group.awaitLeader()).isNotEqualTo(first);
        }
    }

    @Test
    void newMemberGetsAWriteWhoseOnlyCopyOnDiskIsDamaged() throws IOException {
        try (RaftGroupFixture group = startGroup(1)) {
            write(group, Entries.ID);
            // Each term begins a segment, and a start keeps only the newest one in memory.
            for (int i = 0; i < 2; i++) {
                group.stopAll();
                group.restartAll();
                group.awaitLeader();
            }
            Entries.damageOnDisk(disk(0));

            List<Peer> members = group.replica(0).members();
            group.replica(0)
                    .changeMembers(members, List.of(members.get(0), group.startNewcomer()))
                    .orTimeout(Hang.SECONDS, TimeUnit.SECONDS)
                    .join();

            assertAllHave(group, 2, 0, 1);
            assertThat(log.containing("cannot send log entry")).hasSize(1);
        }
    }

    @Test
    void entryThatAllNodesHaveSkippedReplaysAndALaggingFollowerCatchesUp() throws IOException {
        try (RaftGroupFixture group = startGroup(3)) {
            int leader = group.awaitLeader();
            group.stop((leader + 1) % 3);
            write(group, Entries.ID);
            write(group, "later");
            group.stopAll();
            Entries.damageBeforeDisk(disk(leader));
            Entries.damageBeforeDisk(disk((leader + 2) % 3));

            group.restartAll();

            assertAllHave(group, 2, 0, 1, 2);
            assertThat(log.containing("cannot send log entry")).hasSizeBetween(1, 2);
            List<String> events = new CopyOnWriteArrayList<>();
            group.replica(leader).reportFaultsTo(events::add);
            assertThat(events).anyMatch(event -> event.contains("is skipped"));
        }
    }

    @Test
    void clusterGoesOnIfOnlyTheNodeWithTheDamagedCopyCanLead() throws IOException {
        try (RaftGroupFixture group = startGroup(2)) {
            int first = group.awaitLeader();
            group.disconnect(1 - first);
            assertThatThrownBy(group.replica(first).submit(RaftGroupFixture.register("orders", Entries.ID))::join)
                    .hasMessageContaining("the leadership ended");
            group.stopAll();
            Entries.damageBeforeDisk(disk(first));

            group.restartAll();

            assertAllHave(group, 1, 0, 1);
            assertThat(log.containing("is skipped")).hasSize(2);
        }
    }

    @Test
    void nodeEndsInsteadOfSkippingAnEntryThatWasIntactWhenItArrived() throws IOException {
        try (RaftGroupFixture group = RaftGroupFixture.loneFollower(root)) {
            // Past the verification, as if the memory had changed afterwards.
            group.replica(0).division().getRaftServer().appendEntries(request(group, Entries.damaged(1)));

            await().until(() ->
                    !group.fatals.isEmpty() || group.replica(0).located().index() == 0);
            assertThat(group.fatals).singleElement().asString().startsWith("LOG_IO log entry 0 ");
            assertThat(group.replica(0).located().index()).isNegative();
        }
    }

    @Test
    void singleNodeSkipsTheEntryAndNeverReplaysIt() throws IOException {
        try (RaftGroupFixture group = startGroup(1)) {
            RaftReplica node = group.replica(group.awaitLeader());

            assertThatThrownBy(append(node, Entries.damaged(node.leadership().term()))::join)
                    .hasMessageContaining("may have been executed");

            await().until(() ->
                    node.progress().snapshotIndex() == node.located().index());
            assertAllHave(group, 1, 0);
        }
    }

    @Test
    void recoveryReportsASkippedEntry() throws IOException {
        try (RaftGroupFixture group = startGroup(1)) {
            write(group, Entries.ID);
            write(group, "later");
        }
        Entries.damageBeforeDisk(disk(0));

        try (DataFolder folder = DataFolder.open(disk(0), "n1", "test", new Random(1))) {
            folder.updateIdentity(RaftGroupFixture.CLUSTER, Identity.Phase.MEMBER);
            OfflineStateReader.RecoveredState recovered = OfflineStateReader.read(folder);

            assertThat(recovered.damage()).singleElement().asString().contains("is skipped", "wrong checksum");
            assertThat(recovered.isIncomplete()).isFalse();
            assertThat(recovered.state().catalog().instanceCount()).isEqualTo(1);
        }
    }

    private RaftGroupFixture startGroup(int nodes) throws IOException {
        return new RaftGroupFixture(root, nodes, RaftGroupFixture.shortTimeouts());
    }

    private Path disk(int position) {
        return root.resolve("disk" + (position + 1));
    }

    /** Registers one more instance, and counts the instances of these nodes. */
    private static void assertAllHave(RaftGroupFixture group, int instances, int... positions) {
        long index = write(group, "last");
        for (int position : positions) {
            RaftReplica node = group.replica(position);
            await().until(() -> node.located().index() >= index);
            assertThat(node.state().catalog().instanceCount()).as(node.node()).isEqualTo(instances);
        }
        assertThat(group.fatals).isEmpty();
    }

    /** Repeats the write if the leader changes. Returns an index that includes it. */
    private static long write(RaftGroupFixture group, String id) {
        return await().ignoreExceptions()
                .until(
                        () -> {
                            RaftReplica leader = group.replica(group.leader());
                            Result result = leader.submit(RaftGroupFixture.register("orders", id))
                                    .join();
                            return result.hasError() ? 0 : leader.located().index();
                        },
                        index -> index > 0);
    }

    /** Appends an entry whose copy in the memory of the leader is this array. */
    private static CompletableFuture<CommandResult> append(RaftReplica leader, byte[] entry) {
        CompletableFuture<CommandResult> outcome = new CompletableFuture<>();
        Batch batch = new Batch(
                List.of(new Batch.PendingCommand(Command.getDefaultInstance(), outcome)),
                UnsafeByteOperations.unsafeWrap(entry));
        LogWriter writer = new LogWriter(
                leader.division().getId(),
                leader.division().getGroup().getGroupId(),
                leader::division,
                () -> ReplicaException.notLeader(leader.node(), ""),
                new NodeMetrics("test").raft());
        return writer.append(batch)
                .thenCompose(failure -> failure == null ? outcome : CompletableFuture.failedFuture(failure))
                .orTimeout(Hang.SECONDS, TimeUnit.SECONDS);
    }

    /** Sends the first entry to a lone follower, through its own transport. */
    private static AppendEntriesReplyProto send(RaftGroupFixture group, byte[] entry) throws IOException {
        RaftServer.Division follower = group.replica(0).division();
        RaftServerRpc transport = follower.getRaftServer().getServerRpc();
        transport.addRaftPeers(follower.getPeer());
        return transport.appendEntries(request(group, entry));
    }

    private static AppendEntriesRequestProto request(RaftGroupFixture group, byte[] entry) {
        RaftServer.Division follower = group.replica(0).division();
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(PeerAddresses.raftPeer(group.founders.get(1))
                                .getId()
                                .toByteString())
                        .setReplyId(follower.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                follower.getGroup().getGroupId())))
                .setLeaderTerm(1)
                .setLeaderCommit(0)
                .addEntries(Entries.at(0, entry))
                .build();
    }
}
