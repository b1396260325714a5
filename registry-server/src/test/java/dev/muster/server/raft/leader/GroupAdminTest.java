// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.internal.v1.Genesis;
import dev.muster.server.Hang;
import dev.muster.server.raft.Fake;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

final class GroupAdminTest {
    private static final List<Peer> PEERS = List.of(peer("n1"), peer("n2"), peer("n3"));
    private static final RaftPeerId ID = RaftPeerId.valueOf("n1-disk");
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 2));

    private final BlockingQueue<CompletableFuture<Void>> attempts = new LinkedBlockingQueue<>();

    @Test
    void nextIsTriedOnAnotherThreadThanTheOneThatTellsOfTheFailure() throws Exception {
        BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        CompletableFuture<Void> done = admin(Map.of()).tryEach(PEERS, peer -> {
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
        CompletableFuture<Void> done = admin(Map.of()).tryEach(PEERS, peer -> attempt());
        for (int i = 0; i < PEERS.size(); i++) {
            next().completeExceptionally(new IllegalStateException("failure " + i));
        }
        assertThatThrownBy(() -> done.get(Hang.SECONDS, TimeUnit.SECONDS))
                .hasMessageContaining("no other node could take over")
                .hasMessageContaining("failure 2");
    }

    @Test
    void attemptWithAnUnknownOutcomeDecidesTheError() throws Exception {
        CompletableFuture<Void> done = admin(Map.of()).tryEach(PEERS.subList(0, 2), peer -> attempt());

        next().completeExceptionally(ReplicaException.of(Reason.REASON_UNKNOWN_OUTCOME, "n1 may still take over"));
        next().completeExceptionally(ReplicaException.of(Reason.REASON_UNAVAILABLE, "n2 lags"));

        assertThatThrownBy(() -> done.get(Hang.SECONDS, TimeUnit.SECONDS))
                .hasMessageContainingAll("UNKNOWN_OUTCOME", "n1 may still take over");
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

    /** The watchdog repeats a step-down many times a second, also while Ratis keeps its lock. */
    @Test
    void stepDownIsRepeatedOnlyAfterTheEarlierOneHasEnded() throws Exception {
        GroupAdmin admin = admin(Map.of("transferLeadershipAsync", arguments -> {
            Object reply = attempt();
            return reply;
        }));
        admin.stepDown();
        CompletableFuture<Void> first = next();
        for (int i = 0; i < 1000; i++) {
            admin.stepDown();
        }
        assertThat(attempts).isEmpty();

        first.completeExceptionally(new IllegalStateException("timeout"));
        await().until(() -> {
            admin.stepDown();
            return !attempts.isEmpty();
        });
    }

    /**
     * Creates the administration of n1. {@code server} contains the
     * stubbed methods of the Ratis server.
     */
    private static GroupAdmin admin(Map<String, Fake.Method> server) {
        Map<String, Fake.Method> methods = new HashMap<>(server);
        methods.put("getId", arguments -> ID);
        Object info = Fake.of(Map.of("getCurrentTerm", arguments -> 3L), DivisionInfo.class);
        RaftServer.Division division = (RaftServer.Division) Fake.of(
                Map.of("getInfo", arguments -> info, "getGroup", arguments -> RaftGroup.valueOf(GROUP)),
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
                leadership,
                listeners,
                addresses,
                new ElectionTimeouts(Duration.ofMillis(500), Duration.ofSeconds(1), System::nanoTime));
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
