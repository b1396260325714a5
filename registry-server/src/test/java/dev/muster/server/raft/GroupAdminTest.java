// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.internal.v1.Genesis;
import dev.muster.server.Hang;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaListeners;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

final class GroupAdminTest {
    private static final List<Peer> PEERS = List.of(peer("n1"), peer("n2"), peer("n3"));
    private static final RaftPeerId ID = RaftPeerId.valueOf("n1-disk");
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 2));

    private final BlockingQueue<CompletableFuture<Void>> attempts = new LinkedBlockingQueue<>();

    @Test
    void nextIsTriedOnAnotherThreadThanTheOneThatTellsOfTheFailure() throws Exception {
        BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        CompletableFuture<Void> done = GroupAdmin.tryEach(PEERS, peer -> {
            threads.add(Thread.currentThread());
            return attempt();
        });
        assertThat(threads.take()).isSameAs(Thread.currentThread());
        next().completeExceptionally(new IllegalStateException("it does not answer"));
        assertThat(threads.poll(Hang.SECONDS, TimeUnit.SECONDS)).isNotNull().isNotSameAs(Thread.currentThread());
        next().complete(null);
        done.get(Hang.SECONDS, TimeUnit.SECONDS);
        assertThat(threads).isEmpty();
    }

    @Test
    void failsAsTheLastOneDoes() throws Exception {
        CompletableFuture<Void> done = GroupAdmin.tryEach(PEERS, peer -> attempt());
        for (int i = 0; i < PEERS.size(); i++) {
            next().completeExceptionally(new IllegalStateException("failure " + i));
        }
        assertThatThrownBy(() -> done.get(Hang.SECONDS, TimeUnit.SECONDS))
                .hasMessageContaining("no other node could take over")
                .hasMessageContaining("failure 2");
    }

    @Test
    void whatIsHandedOnComesRoundToAll() {
        assertThat(GroupAdmin.othersAfter("n1", PEERS)).containsExactly(peer("n2"), peer("n3"));
        assertThat(GroupAdmin.othersAfter("n2", PEERS)).containsExactly(peer("n3"), peer("n1"));
        assertThat(GroupAdmin.othersAfter("n3", PEERS)).containsExactly(peer("n1"), peer("n2"));
    }

    @Test
    void anotherSaysWhetherItHasMoreOfTheLog() {
        assertThat(compareLog(arguments -> voter(3, 8))).isPositive();
        assertThat(compareLog(arguments -> voter(4, 1))).isPositive();
        assertThat(compareLog(arguments -> voter(3, 7))).isZero();
        assertThat(compareLog(arguments -> voter(3, 6))).isNegative();
        assertThat(compareLog(arguments -> {
                    throw new IOException("connection refused");
                }))
                .isZero();
    }

    /** A granted vote, even a pre-vote, restarts the election timeout of the voter. */
    @Test
    void questionForTheLogNeverGetsAVote() {
        List<RequestVoteRequestProto> asked = new ArrayList<>();
        compareLog(arguments -> {
            asked.add((RequestVoteRequestProto) arguments[0]);
            return voter(3, 7);
        });
        assertThat(asked).singleElement().satisfies(request -> {
            assertThat(request.getPreVote()).isTrue();
            assertThat(TermIndex.valueOf(request.getCandidateLastEntry())).isLessThan(TermIndex.valueOf(1, 0));
            assertThat(GroupAdmin.isLogComparison(request)).isTrue();
        });
    }

    /** Ratis blocks the caller on its lock, and the caller may be a thread that reads the connections of clients. */
    @Test
    void whoGivesAnOrderDoesNotWaitUntilRatisTakesIt() throws Exception {
        CompletableFuture<RaftClientReply> lock = new CompletableFuture<>();
        CompletableFuture<Void> taken = new CompletableFuture<>();
        admin(Map.of("transferLeadershipAsync", arguments -> {
                    lock.get(Hang.SECONDS, TimeUnit.SECONDS);
                    taken.complete(null);
                    Object reply = lock;
                    return reply;
                }))
                .stepDown();
        assertThat(taken).isNotDone();
        lock.complete(RaftClientReply.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(ID)
                .setGroupId(GROUP)
                .setSuccess()
                .build());
        taken.get(Hang.SECONDS, TimeUnit.SECONDS);
    }

    /** Compares the log of n1 with the log of n2. */
    private static int compareLog(Fake.Method requestVote) {
        Object rpc = Fake.of(Map.of("requestVote", requestVote), RaftServerRpc.class);
        return admin(Map.of("getServerRpc", arguments -> rpc)).compareLog(peer("n2"));
    }

    /**
     * Creates the administration of n1, whose last log entry has term 3 and index 7. {@code server} contains the
     * stubbed methods of the Ratis server.
     */
    private static GroupAdmin admin(Map<String, Fake.Method> server) {
        Map<String, Fake.Method> methods = new HashMap<>(server);
        methods.put("getId", arguments -> ID);
        Object log = Fake.of(Map.of("getLastEntryTermIndex", arguments -> TermIndex.valueOf(3, 7)), RaftLog.class);
        Object info = Fake.of(Map.of("getCurrentTerm", arguments -> 3L), DivisionInfo.class);
        RaftServer.Division division = (RaftServer.Division) Fake.of(
                Map.of(
                        "getRaftLog",
                        arguments -> log,
                        "getInfo",
                        arguments -> info,
                        "getGroup",
                        arguments -> RaftGroup.valueOf(GROUP)),
                RaftServer.Division.class);
        PeerAddresses addresses = new PeerAddresses(List.of());
        ReplicaListeners listeners = new ReplicaListeners();
        LeadershipTracker leadership = new LeadershipTracker(
                new RaftGroupConfig("cluster", peer("n1"), "", PEERS, List.of(), Genesis.getDefaultInstance()),
                ID,
                addresses,
                new BackgroundTasks((cause, message, why) -> {}),
                listeners,
                () -> division,
                () -> {
                    throw new IllegalStateException("there is no leader");
                });
        return new GroupAdmin(
                (RaftServer) Fake.of(methods, RaftServer.class),
                division,
                "n1",
                leadership,
                listeners,
                addresses,
                new ElectionTimeouts(Duration.ofMillis(500), Duration.ofSeconds(1), System::nanoTime));
    }

    private static RequestVoteReplyProto voter(long term, long index) {
        return RequestVoteReplyProto.newBuilder()
                .setLastEntry(TermIndex.valueOf(term, index).toProto())
                .build();
    }

    private CompletableFuture<Void> attempt() {
        CompletableFuture<Void> attempt = new CompletableFuture<>();
        attempts.add(attempt);
        return attempt;
    }

    private CompletableFuture<Void> next() throws InterruptedException {
        CompletableFuture<Void> next = attempts.poll(Hang.SECONDS, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    private static Peer peer(String name) {
        return new Peer(name, "disk", "127.0.0.1:1", "127.0.0.1:2");
    }
}
