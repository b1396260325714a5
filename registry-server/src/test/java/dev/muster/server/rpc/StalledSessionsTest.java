// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.memory.BudgetCategory;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.memory.FullHeap;
import dev.muster.server.replica.FollowerReplica;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.ReadOptions;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sessions that read no reply, at the leader and at a follower that forwards them. */
final class StalledSessionsTest {
    private static final int MINUTE_MILLIS = 60_000;

    private final TestNode leader = TestNode.leader(TestNode.config().withHeap(32 << 20));
    private final TestNode follower = TestNode.of(new FollowerReplica("node-2", leader.single(), leader.address()));
    private final MemoryBudget ofLeader = leader.server.services().budget();
    private final MemoryBudget ofFollower = follower.server.services().budget();

    @AfterEach
    void allMemoryReturns() {
        try (leader;
                follower) {
            follower.channel.shutdownNow();
            await().until(() -> ofFollower.used() == 0 && ofLeader.used() == ofLeader.used(BudgetCategory.CLIENTS));
            assertThat(leader.failures).isEmpty();
            assertThat(follower.failures).isEmpty();
        }
    }

    @Test
    void requestsAreFreedWhenTheirSessionExpires() {
        StalledSession.registerService(leader, 15);
        try (StalledSession stalled = new StalledSession(leader, 2_000, 1_000)) {
            await().until(() -> ofLeader.used(BudgetCategory.REQUESTS) > 1_000_000);

            await().until(() -> ofLeader.used(BudgetCategory.REQUESTS) == 0);

            assertThat(stalled.readToEnd()).startsWith("REASON_UNAVAILABLE: the node has discarded the replies");
        }
    }

    /** The default window of gRPC would take all replies, so that the leader would hold none. */
    @Test
    void aFollowerReceivesOnlyAWindowThatItCounts() {
        StalledSession.registerService(leader, 15);
        try (StalledSession stalled = new StalledSession(follower, 14, MINUTE_MILLIS)) {
            await().until(() -> ofFollower.used(BudgetCategory.ANSWERS) > LeaderBuffers.WINDOW_BYTES + 50_000);
            TestStream<ClientFrame, ServerFrame> healthy = healthySession();
            for (int i = 0; i < 20; i++) {
                renew(healthy);
            }
            assertThat(ofLeader.used(BudgetCategory.ANSWERS)).isGreaterThan(50_000);

            FullHeap.openBreaker(ofFollower);

            await().until(() -> ofFollower.used(BudgetCategory.ANSWERS) == 0);
            assertThat(stalled.readToEnd()).startsWith("UNAVAILABLE");
            renew(healthy);
        }
    }

    @Test
    void aFollowerWithoutRoomEndsALongReplyWhileItArrives() {
        StalledSession.registerService(leader, 150);
        FullHeap.openBreaker(ofFollower);

        try (StalledSession session = new StalledSession(follower, 1, MINUTE_MILLIS)) {
            assertThat(session.readToEnd()).startsWith("UNAVAILABLE: this node has no memory for the answers of");
        }
    }

    @Test
    void theLeaderEvictsAForwardedCallWithoutTheOthersOfItsConnection() {
        StalledSession.registerService(leader, 15);
        TestStream<ClientFrame, ServerFrame> earlier = healthySession();
        try (StalledSession stalled = new StalledSession(follower, 100, MINUTE_MILLIS)) {
            await().until(() -> ofFollower.used(BudgetCategory.ANSWERS) > LeaderBuffers.WINDOW_BYTES);
            TestStream<ClientFrame, ServerFrame> later = healthySession();
            await().until(() -> ofLeader.used(BudgetCategory.ANSWERS) > 50_000);

            FullHeap.openBreaker(ofLeader);

            await().until(() -> ofLeader.used() == ofLeader.used(BudgetCategory.CLIENTS));
            assertThat(stalled.readToEnd()).contains("UNAVAILABLE");
            renew(earlier);
            renew(later);
            assertThat(leader.replica.state().sessions().size()).isEqualTo(3);
        }
    }

    @Test
    void unreadRequestsOfAForwardedCallCostNoOtherCallItsConnection() {
        TestStream<ClientFrame, ServerFrame> greedy = healthySession();
        TestStream<ClientFrame, ServerFrame> healthy = healthySession();
        Request waiting = Request.newBuilder()
                .setLookup(LookupRequest.newBuilder()
                        .setService("a")
                        .setRead(ReadOptions.newBuilder().setMinRevision(1_000_000)))
                .build();
        ClientFrame frame = ClientFrame.newBuilder()
                .addAllRequests(Collections.nCopies(9_000, waiting))
                .build();
        greedy.send(frame);
        await().until(ofLeader::isTight);
        greedy.send(frame);
        await().until(() -> ofLeader.used(BudgetCategory.ANSWERS) > 50_000);

        FullHeap.openBreaker(ofLeader);

        await().until(greedy.ended::isDone);
        renew(healthy);
    }

    private TestStream<ClientFrame, ServerFrame> healthySession() {
        TestStream<ClientFrame, ServerFrame> session = new TestStream<>(SessionsGrpc.newStub(follower.channel)::open);
        session.send(ClientFrame.newBuilder()
                .setHello(ClientHello.newBuilder()
                        .setClientName("healthy")
                        .setGeneration(1)
                        .setTtlMillis(MINUTE_MILLIS))
                .build());
        session.take(ServerFrame::hasHello);
        return session;
    }

    private static void renew(TestStream<ClientFrame, ServerFrame> session) {
        assertThat(session.ended).isNotDone();
        session.send(ClientFrame.newBuilder().setKeepAlive(true).build());
        assertThat(session.take(ServerFrame::hasKeepAlive).getKeepAlive().getUnknownList())
                .isEmpty();
    }
}
