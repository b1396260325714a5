// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.WriteResult;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.ClientHello;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import dev.muster.v1.Role;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which node a session uses, and when it leaves it. */
@Timeout(60)
class SessionNodesTest {
    private final FakeNode node = new FakeNode();
    private final FakeNode other = new FakeNode();
    private final TestClient muster = TestClient.withTimeout(TestClient.LONG_TIMEOUT, node, other);

    @AfterEach
    void close() {
        muster.close();
        node.close();
        other.close();
    }

    @Test
    void busySessionMovesToTheLeaderThatTheEndOfAStreamNames() {
        try (FakeNode leader = new FakeNode();
                TestClient ofThree = new TestClient(node, other, leader)) {
            FakeSession first = ofThree.busySession(node, "");
            CompletableFuture<WriteResult> write = ofThree.write("w");
            first.request();
            first.end(notLeader(leader.address()));
            FakeSession second = leader.nextSession();
            second.answerHello(11);
            second.accept(second.request(), 100);

            assertThat(write.join().position().revision()).isEqualTo(100);
            assertThat(other.sessions).isEmpty();
        }
    }

    @Test
    void writeRefusedByAFollowerIsSentAgainToTheLeader() {
        FakeSession first = muster.busySession(node, "");
        CompletableFuture<WriteResult> write = muster.write("w");
        Request sent = first.request();
        first.refuse(sent, notLeader(other.address()));
        FakeSession second = other.nextSession();
        second.answerHello(11);
        Request again = second.request();

        assertThat(again).isEqualTo(sent);
        second.accept(again, 100);
        assertThat(write.join().position().revision()).isEqualTo(100);
    }

    @Test
    void busySessionStaysUnlessTheNamedLeaderConfirmsThatItLeads() {
        other.status = request -> follows(node.address());
        FakeSession first = muster.busySession(node, other.address());
        muster.advanceAndAwaitAnswers(Duration.ZERO, 0);
        assertStillServes(first);
    }

    @Test
    void busySessionStaysIfTheNamedLeaderCannotBeReached() {
        other.kill();
        FakeSession first = muster.busySession(node, other.address());
        muster.advanceAndAwaitAnswers(Duration.ZERO, 0);
        assertStillServes(first);
    }

    @Test
    void leaderWithoutAnAddressIsIgnored() {
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession stream = node.nextSession();
        stream.answerHello(11, "n3, as far as I know", FakeSession.EPOCH);
        stream.accept(stream.request(), 100);

        assertThat(write.join().position().revision()).isEqualTo(100);
    }

    @Test
    void deadNodeIsLeftForTheNext() {
        node.kill();
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession stream = other.nextSession();
        stream.answerHello(11);
        stream.accept(stream.request(), 100);

        assertThat(write.join().position().revision()).isEqualTo(100);
    }

    @Test
    void nodeThatComesBackIsUsedAgain() {
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession first = node.nextSession();
        first.answerHello(11);
        first.request();
        node.kill();
        other.kill();
        node.restart();
        FakeSession second = node.nextSession();
        second.answerHello(11);
        second.accept(second.request(), 100);

        assertThat(write.join().position().revision()).isEqualTo(100);
    }

    @Test
    void silentStreamIsLeftWhileTheLeaseStillLives() {
        muster.startWrite("w");
        FakeSession first = node.nextSession();
        first.keepsAlive = false;
        first.answerHello(11);
        first.request();
        await().until(() -> first.keepAlives() == 1);
        muster.loop.advance(TestClient.TTL.dividedBy(3));

        ClientHello hello = other.nextSession().answerHello(11);
        assertThat(hello.getSession()).isEqualTo(11);
        assertThat(hello.getGeneration()).isEqualTo(2);
        done(first.ended);
    }

    @Test
    void silentLeaderIsLeftForTheOneThatAnotherNodeNames() {
        FakeSession first = muster.busySession(node, node.address());
        first.keepsAlive = false;
        CompletableFuture<WriteResult> write = muster.write("w");
        Request sent = first.request();
        other.status = request -> follows(other.address());
        muster.advanceAndAwaitAnswers(RoutingTimeouts.STEP, 0);
        muster.advanceAndAwaitAnswers(RoutingTimeouts.STEP, 0);

        FakeSession second = other.nextSession();
        second.answerHello(11);
        assertThat(second.request()).isEqualTo(sent);
        second.accept(sent, 100);
        assertThat(write.join().position().revision()).isEqualTo(100);
    }

    @Test
    void slowLeaderThatOthersStillFollowIsWaitedFor() {
        node.status = request ->
                follows(node.address()).toBuilder().setRole(Role.ROLE_LEADER).build();
        AtomicInteger probes = new AtomicInteger();
        other.status = request -> {
            probes.incrementAndGet();
            return follows(node.address());
        };
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession first = node.nextSession();
        first.answerHello(11);
        Request sent = first.request();
        await().until(() -> {
            muster.advanceAndAwaitAnswers(RoutingTimeouts.STEP, 0);
            return probes.get() >= 10;
        });
        first.accept(sent, 100);

        assertThat(write.join().position().revision()).isEqualTo(100);
        assertThat(other.sessions).isEmpty();
    }

    @Test
    void slowWriteAfterAnOutageCausesNoProbe() {
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession first = node.nextSession();
        first.answerHello(11);
        first.request();
        first.end(Error.newBuilder().setReason(Reason.REASON_STALE_TERM).build());
        FakeSession second = node.nextSession();
        muster.advanceAndAwaitAnswers(RoutingTimeouts.OUTAGE, 0);
        second.answerHello(11);
        Request sent = second.request();
        AtomicInteger probes = new AtomicInteger();
        other.status = request -> {
            probes.incrementAndGet();
            return follows(node.address());
        };

        for (int i = 0; i < 15; i++) {
            muster.advanceAndAwaitAnswers(RoutingTimeouts.STEP, 0);
        }

        assertThat(probes).hasValue(0);
        second.accept(sent, 100);
        assertThat(write.join().position().revision()).isEqualTo(100);
    }

    @Test
    void nodeThatOwesTheAnswerToAProbeIsNotAskedAgain() {
        AtomicInteger probes = new AtomicInteger();
        CompletableFuture<StatusResponse> late = new CompletableFuture<>();
        other.status = request -> {
            probes.incrementAndGet();
            return late.join();
        };
        muster.startWrite("w");
        FakeSession first = node.nextSession();
        first.answerHello(11);
        first.request();
        await().until(() -> {
            muster.advanceAndAwaitAnswers(RoutingTimeouts.STEP, 1);
            return probes.get() > 0;
        });

        for (int i = 0; i < 3; i++) {
            muster.advanceAndAwaitAnswers(RoutingTimeouts.STEP, 1);
        }
        late.complete(StatusResponse.getDefaultInstance());
        assertThat(probes).hasValue(1);
    }

    @Test
    void leaderThatThisClientCannotReachIsUsedThroughAnotherNode() {
        CompletableFuture<StatusResponse> never = new CompletableFuture<>();
        node.status = request -> never.join();
        other.status = request -> follows(node.address());
        FakeSession first = muster.busySession(node, node.address());
        first.keepsAlive = false;
        CompletableFuture<WriteResult> write = muster.write("w");
        Request sent = first.request();

        assertSentAgainAfterSilence(sent, write, node.address(), 1);
        node.status = other.status;
        never.complete(StatusResponse.getDefaultInstance());
        await("the session returns to the leader").until(() -> {
            muster.loop.advance(TestClient.TTL.dividedBy(30));
            return muster.calls.streams() >= 3;
        });
        assertThat(node.nextSession().answerHello(11).getGeneration()).isEqualTo(3);
    }

    @Test
    void nodeThatDoesNotReachTheLeaderIsLeftForAnotherNode() {
        String leader = "10.0.0.9:7440";
        node.status = request -> follows(leader);
        other.status = request -> follows(leader).toBuilder().setNode("other").build();
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession first = node.nextSession();
        first.keepsAlive = false;
        first.answerHello(11, leader, FakeSession.EPOCH);
        Request sent = first.request();

        assertSentAgainAfterSilence(sent, write, leader, 0);
    }

    private void assertSentAgainAfterSilence(
            Request sent, CompletableFuture<WriteResult> write, String leader, int hangingCalls) {
        AtomicInteger intervals = new AtomicInteger();
        await().until(() -> {
            muster.advanceAndAwaitAnswers(RoutingTimeouts.STEP, hangingCalls);
            intervals.incrementAndGet();
            return muster.calls.streams() >= 2;
        });
        assertThat(RoutingTimeouts.STEP.multipliedBy(intervals.get()))
                .isGreaterThanOrEqualTo(RoutingTimeouts.PATIENCE)
                .isLessThan(TestClient.TTL.dividedBy(3));
        FakeSession second = other.nextSession();
        assertThat(second.answerHello(11, leader, FakeSession.EPOCH).getSession())
                .isEqualTo(11);
        assertThat(second.request()).isEqualTo(sent);
        second.accept(sent, 100);
        assertThat(write.join().position().revision()).isEqualTo(100);
    }

    @Test
    void nodeThatDoesNotAnswerTheHelloIsLeft() {
        muster.startWrite("w");
        FakeSession first = node.nextSession();
        first.hello();
        muster.loop.advance(RoutingTimeouts.HELLO_TIMEOUT);

        other.nextSession().answerHello(11);
        done(first.ended);
    }

    private void assertStillServes(FakeSession stream) {
        CompletableFuture<WriteResult> write = muster.write("w");
        stream.accept(stream.request(), 100);
        assertThat(write.join().position().revision()).isEqualTo(100);
        assertThat(muster.calls.streams()).isOne();
    }

    private static StatusResponse follows(String leader) {
        return StatusResponse.newBuilder()
                .setClusterId(FakeSession.CLUSTER)
                .setReady(true)
                .setLeaderAddress(leader)
                .build();
    }

    private static Error notLeader(String leader) {
        return Error.newBuilder()
                .setReason(Reason.REASON_NOT_LEADER)
                .setMessage("not the leader")
                .setLeader(leader)
                .build();
    }
}
