// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.muster.server.raft.Fake;
import dev.muster.server.raft.election.ElectionTurns;
import dev.muster.server.raft.log.EntryVerifier;
import dev.muster.server.raft.preflight.VoteRecord;
import dev.muster.server.raft.preflight.VoteStore;
import dev.muster.server.raft.snapshot.SnapshotReceiver;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.transport.Frame;
import dev.muster.server.raft.transport.FrameKind;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerRequestsTest {
    private static final RaftPeerId SELF = RaftPeerId.valueOf("n1-a");
    private static final RaftRpcRequestProto TO_SELF = RaftRpcRequestProto.newBuilder()
            .setReplyId(SELF.toByteString())
            .setRaftGroupId(RaftGroupIdProto.newBuilder()
                    .setId(RaftGroupId.valueOf(new UUID(1, 2)).toByteString()))
            .build();

    @TempDir
    Path folder;

    private TermIndex applied = TermIndex.valueOf(3, 526);
    private final FollowerReadiness readiness =
            new FollowerReadiness(() -> Duration.ofMinutes(1), () -> applied, System::nanoTime);

    @Test
    void entriesThatTheDiskStillWritesAreNotConfirmed() {
        AppendEntriesReplyProto received = reply(AppendResult.SUCCESS, 7);
        assertThat(PeerRequests.requireDurable(received, 7)).isSameAs(received);
        assertThatThrownBy(() -> PeerRequests.requireDurable(received, 6)).hasMessageContaining("up to 7");
    }

    @Test
    void whatConfirmsNoEntryNeedsNoDisk() {
        AppendEntriesReplyProto heartbeat = reply(AppendResult.SUCCESS, -1);
        assertThat(PeerRequests.requireDurable(heartbeat, -1)).isSameAs(heartbeat);
        AppendEntriesReplyProto refused = reply(AppendResult.INCONSISTENCY, 7);
        assertThat(PeerRequests.requireDurable(refused, 6)).isSameAs(refused);
    }

    /** The server of this test has term 3 only in memory, as during an election that is still writing its vote. */
    @Test
    void termOfTheLeaderIsStoredBeforeItsReply() throws IOException {
        PeerRequests requests = requests(server(new CompletableFuture<>(), new ArrayList<>()), readiness, folder);

        assertThat(requests.handle(heartbeat(3))).isNotDone();

        assertThat(VoteRecord.read(folder.resolve("raft-meta"))).contains(new VoteRecord(3, ""));
    }

    /** The leader limits the commit index in a request to the log of the follower. */
    @Test
    void followerHasCaughtUpWithWhatTheLeaderCommittedAndNotWithItsOwnLog() throws IOException {
        PeerRequests requests = requests(
                server(CompletableFuture.completedFuture(reply(AppendResult.SUCCESS, -1)), new ArrayList<>()),
                readiness,
                folder);
        RaftPeerId sender = RaftPeerId.valueOf("n2-b");
        Frame heartbeat = frame(
                FrameKind.APPEND_ENTRIES,
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(TO_SELF.toBuilder().setRequestorId(sender.toByteString()))
                        .setLeaderTerm(3)
                        .setLeaderCommit(526)
                        .addCommitInfos(CommitInfoProto.newBuilder()
                                .setServer(RaftPeerProto.newBuilder().setId(sender.toByteString()))
                                .setCommitIndex(3020))
                        .build());

        assertThat(requests.handle(heartbeat)).isCompleted();
        assertThat(readiness.notReadyReason()).contains("it is catching up: it has applied log entry 526 of 3020");
        applied = TermIndex.valueOf(3, 3020);
        assertThat(readiness.notReadyReason()).isEmpty();
    }

    @Test
    void snapshotWaitsForEntriesThatTheDiskStillWrites() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> disk = new CompletableFuture<>();
        List<InstallSnapshotRequestProto> installed = new ArrayList<>();
        PeerRequests requests = requests(server(disk, installed), readiness, folder);
        CompletableFuture<?> entries = requests.handle(frame(
                FrameKind.APPEND_ENTRIES,
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(TO_SELF)
                        .addEntries(LogEntryProto.getDefaultInstance())
                        .build()));
        Frame snapshot = frame(
                FrameKind.INSTALL_SNAPSHOT,
                InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(TO_SELF)
                        .setLeaderTerm(3)
                        .build());

        assertThatThrownBy(() -> requests.handle(snapshot)).hasMessageContaining("still writing");
        assertThat(installed).isEmpty();

        disk.complete(reply(AppendResult.INCONSISTENCY, -1));
        assertThat(entries).isCompleted();
        assertThat(requests.handle(snapshot)).isCompleted();
        assertThat(installed).hasSize(1);
    }

    @Test
    void nodeThatIsLetInTakesPartWhenItHasReadThatItIsAMember() throws IOException {
        JoiningNode joining = new JoiningNode();
        PeerRequests requests = joining.requests(folder);

        assertThat(requests.handle(heartbeat(3))).isCompleted();
        assertThat(joining.received)
                .extracting(AppendEntriesRequestProto::getInitializing)
                .containsExactly(true);
        joining.receiveAdmission();
        assertThat(requests.handle(heartbeat(3))).isCompleted();
        assertThat(joining.received)
                .extracting(AppendEntriesRequestProto::getInitializing)
                .containsExactly(true, false);
    }

    /** The leader may fail before it sends another request. */
    @Test
    void nodeThatIsLetInTakesPartBeforeItConfirmsTheEntryThatSaysSo() throws IOException {
        JoiningNode joining = new JoiningNode();
        PeerRequests requests = joining.requests(folder);
        joining.onEntries = joining::receiveAdmission;

        CompletableFuture<?> reply = requests.handle(frame(
                FrameKind.APPEND_ENTRIES,
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(TO_SELF)
                        .addEntries(LogEntryProto.getDefaultInstance())
                        .build()));

        assertThat(reply).isCompletedWithValueMatching(reply(AppendResult.SUCCESS, 0)::equals);
        assertThat(joining.received)
                .extracting(AppendEntriesRequestProto::getEntriesCount, AppendEntriesRequestProto::getInitializing)
                .containsExactly(tuple(1, true), tuple(0, false));
    }

    /** A node that is being admitted and that its leader already counts as a member. */
    private static final class JoiningNode {
        private final List<AppendEntriesRequestProto> received = new ArrayList<>();
        private final AtomicReference<@Nullable RaftPeer> listed = new AtomicReference<>();
        private Runnable onEntries = () -> {};

        void receiveAdmission() {
            listed.set(RaftPeer.newBuilder().setId(SELF).build());
        }

        PeerRequests requests(Path folder) {
            Object info = Fake.of(
                    Map.of(
                            "getCurrentTerm",
                            arguments -> 3L,
                            "isFollower",
                            arguments -> true,
                            "getLifeCycleState",
                            arguments -> LifeCycle.State.STARTING),
                    DivisionInfo.class);
            Object members = Fake.of(Map.of("getPeer", arguments -> listed.get()), RaftConfiguration.class);
            Object log =
                    Fake.of(Map.of("getNextIndex", arguments -> 0L, "getFlushIndex", arguments -> 0L), RaftLog.class);
            Object division = Fake.of(
                    Map.of(
                            "getInfo", arguments -> info,
                            "getRaftConf", arguments -> members,
                            "getRaftLog", arguments -> log,
                            "appendEntriesAsync", arguments -> receive((AppendEntriesRequestProto) arguments[0])),
                    RaftServer.Division.class,
                    RaftServerAsynchronousProtocol.class);
            return PeerRequestsTest.requests(
                    (RaftServer) Fake.of(
                            Map.of("getId", arguments -> SELF, "getDivision", arguments -> division), RaftServer.class),
                    new FollowerReadiness(() -> Duration.ofMinutes(1), () -> TermIndex.INITIAL_VALUE, System::nanoTime),
                    folder);
        }

        private Object receive(AppendEntriesRequestProto request) {
            received.add(request);
            if (request.getEntriesCount() > 0) {
                onEntries.run();
            }
            Object done = CompletableFuture.completedFuture(reply(AppendResult.SUCCESS, request.getEntriesCount() - 1));
            return done;
        }
    }

    private static PeerRequests requests(RaftServer server, FollowerReadiness readiness, Path folder) {
        Fatal fatal = (cause, message, why) -> {
            throw new AssertionError(message, why);
        };
        try (DataFolder data = DataFolder.open(folder.resolve("data"), "n1", "test", new Random(1))) {
            return new PeerRequests(
                    server,
                    new VoteStore(folder.resolve("raft-meta"), folder.resolve("votes"), fatal),
                    new FailoverTimings(System::nanoTime),
                    readiness,
                    new SnapshotReceiver(new SnapshotStore(data), fatal),
                    new LogDivergence(data, fatal),
                    new EntryVerifier(),
                    new ElectionTurns(Duration.ZERO, System::nanoTime));
        }
    }

    private static Frame heartbeat(long term) {
        return frame(
                FrameKind.APPEND_ENTRIES,
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(TO_SELF)
                        .setLeaderTerm(term)
                        .build());
    }

    /** A running Ratis server. Its disk writes until the future completes. */
    private static RaftServer server(
            CompletableFuture<AppendEntriesReplyProto> disk, List<InstallSnapshotRequestProto> installed) {
        Object info = Fake.of(
                Map.of(
                        "getCurrentTerm",
                        arguments -> 3L,
                        "isFollower",
                        arguments -> true,
                        "getLifeCycleState",
                        arguments -> LifeCycle.State.RUNNING),
                DivisionInfo.class);
        Object log = Fake.of(Map.of("getNextIndex", arguments -> 0L, "getFlushIndex", arguments -> -1L), RaftLog.class);
        Object division = Fake.of(
                Map.of(
                        "getInfo",
                        arguments -> info,
                        "getRaftLog",
                        arguments -> log,
                        "appendEntriesAsync",
                        arguments -> disk,
                        "installSnapshot",
                        arguments -> {
                            installed.add((InstallSnapshotRequestProto) arguments[0]);
                            return InstallSnapshotReplyProto.getDefaultInstance();
                        }),
                RaftServer.Division.class,
                RaftServerProtocol.class,
                RaftServerAsynchronousProtocol.class);
        return (RaftServer)
                Fake.of(Map.of("getId", arguments -> SELF, "getDivision", arguments -> division), RaftServer.class);
    }

    private static Frame frame(FrameKind kind, MessageLite message) {
        return new Frame(kind, message.toByteString());
    }

    private static AppendEntriesReplyProto reply(AppendResult result, long matchIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(result)
                .setMatchIndex(matchIndex)
                .build();
    }
}
