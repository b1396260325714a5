// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.server.raft.Fake;
import dev.muster.server.raft.election.ElectionTurns;
import dev.muster.server.raft.election.VoteTally;
import dev.muster.server.raft.log.DamagedEntryPolicyTest;
import dev.muster.server.raft.log.EntryVerifier;
import dev.muster.server.raft.preflight.VoteStore;
import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.snapshot.SnapshotReceiver;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.storage.DataFolder;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerRpcTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final RaftPeerId PEER = RaftPeerId.valueOf("n2-disk");
    private static final RequestVoteRequestProto LOG_COMPARISON = RequestVoteRequestProto.newBuilder()
            .setServerRequest(RaftRpcRequestProto.newBuilder().setReplyId(PEER.toByteString()))
            .setPreVote(true)
            .build();
    private static final RequestVoteRequestProto VOTE = LOG_COMPARISON.toBuilder()
            .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
            .build();

    @TempDir
    private Path folder;

    private final AtomicLong nanos = new AtomicLong();
    private final FailoverTimings timings = new FailoverTimings(nanos::get);
    private final ElectionTimeouts timeouts =
            new ElectionTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(2), nanos::get);
    private boolean abstains;
    private boolean isMemberNew = true;
    private DataFolder data;
    private PeerRpc rpc;

    @BeforeEach
    void create() {
        data = DataFolder.open(folder.resolve("data"), "n1", "test", new Random(1));
        rpc = new PeerRpc(
                (RaftServer) Fake.of(Map.of(), RaftServer.class),
                new PeerRpcType(),
                new PeerRpcType.Components(
                        new ElectionTurns(Duration.ZERO, nanos::get),
                        new VoteTally(),
                        timeouts,
                        ANY_PORT,
                        new LeaderConfirmations(
                                RaftPeerId.valueOf("n1"),
                                () -> (RaftConfiguration) Fake.of(Map.of(), RaftConfiguration.class),
                                nanos::get,
                                new IllegalStateException("does not lead")),
                        new PeerLinkFactory(
                                () -> Duration.ofSeconds(10),
                                new PeerAddresses(List.of()),
                                new PeerConnector(PeerSecurity.PLAINTEXT)),
                        new VoteStore(folder.resolve("none"), folder, (cause, message, why) -> {}),
                        timings,
                        new FollowerReadiness(() -> Duration.ofSeconds(1), () -> TermIndex.INITIAL_VALUE, nanos::get),
                        new SnapshotReceiver(new SnapshotStore(data), (cause, message, why) -> {}),
                        new LogDivergence(data, (cause, message, why) -> {}),
                        new EntryVerifier(),
                        DamagedEntryPolicyTest.withoutNode(),
                        new CommitProgress("n1", timeouts, nanos::get),
                        () -> abstains,
                        member -> isMemberNew));
    }

    @AfterEach
    void close() throws IOException {
        rpc.close();
        data.close();
    }

    @Test
    void electionBeginsWithTheFirstRequestForAVoteAndNotWithAQuestionForTheLog() {
        assertThatThrownBy(() -> rpc.requestVote(LOG_COMPARISON)).hasMessageContaining("not a member");
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(50));
        assertThat(timings.electionMillis()).isZero();

        assertThatThrownBy(() -> rpc.requestVote(VOTE)).hasMessageContaining("not a member");
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(50));
        assertThat(timings.electionMillis()).isEqualTo(50);
    }

    @Test
    void nodeThatAbstainsRequestsNoVotesButComparesLogs() {
        abstains = true;
        assertThatThrownBy(() -> rpc.requestVote(VOTE)).hasMessageContaining("leaves the election to the others");
        assertThatThrownBy(() -> rpc.requestVote(LOG_COMPARISON)).hasMessageContaining("not a member");
    }

    @Test
    void congestionDelaysAPreVoteButNoVote() {
        timings.onLeaderContact();
        nanos.addAndGet(timeouts.max().toNanos());
        timeouts.congestion().onNotice();

        assertThatThrownBy(() -> rpc.requestVote(VOTE)).hasMessageContaining("still waits");
        assertThatThrownBy(
                        () -> rpc.requestVote(VOTE.toBuilder().setPreVote(false).build()))
                .hasMessageContaining("not a member");
    }

    @Test
    void voteReachesANodeThatHasRestartedSinceTheLastOne() throws IOException {
        PeerServer node = voter(ANY_PORT);
        rpc.addRaftPeers(List.of(RaftPeer.newBuilder()
                .setId(PEER)
                .setAddress("127.0.0.1:" + node.address().getPort())
                .build()));
        assertThat(rpc.requestVote(VOTE).getTerm()).isEqualTo(7);
        node.close();

        // The port is free as soon as the thread that accepted connections has ended.
        PeerServer restarted =
                await().ignoreException(BindException.class).until(() -> voter(node.address()), Objects::nonNull);
        assertThat(rpc.requestVote(VOTE).getTerm()).isEqualTo(7);
        restarted.close();
    }

    @Test
    void memberThatMayNotBeAskedGetsOnlyQuestionsForItsLog() throws IOException {
        isMemberNew = false;
        try (PeerServer node = voter(ANY_PORT)) {
            rpc.addRaftPeers(List.of(RaftPeer.newBuilder()
                    .setId(PEER)
                    .setAddress("127.0.0.1:" + node.address().getPort())
                    .build()));

            assertThatThrownBy(() -> rpc.requestVote(VOTE)).hasMessageContaining("does not report support");
            assertThat(rpc.requestVote(LOG_COMPARISON).getTerm()).isEqualTo(7);
        }
    }

    private static PeerServer voter(InetSocketAddress address) throws IOException {
        PeerServer node = new PeerServer(
                address,
                PeerSecurity.PLAINTEXT,
                request -> CompletableFuture.completedFuture(
                        RequestVoteReplyProto.newBuilder().setTerm(7).build()));
        node.start();
        return node;
    }
}
