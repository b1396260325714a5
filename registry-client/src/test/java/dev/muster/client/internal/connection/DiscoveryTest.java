// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.client.WriteResult;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.Outcomes;
import dev.muster.client.internal.TestClient;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Member;
import dev.muster.v1.MembersResponse;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.StatusResponse;
import io.grpc.Context;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that knows one endpoint of a cluster with more nodes. */
@Timeout(60)
class DiscoveryTest {
    private static final Duration STEP = Duration.ofMillis(100);

    private final FakeNode node = new FakeNode();
    private final FakeNode other = new FakeNode();
    private final AtomicInteger memberRequests = new AtomicInteger();
    private final AtomicInteger checks = new AtomicInteger();
    private final TestClient muster = new TestClient(node);

    @BeforeEach
    void configureMembers() {
        members(member(node.address(), "disk-1"), member(other.address(), "disk-2"));
        other.status = request -> {
            checks.incrementAndGet();
            return StatusResponse.newBuilder()
                    .setStorageId("disk-2")
                    .setClusterId(FakeSession.CLUSTER)
                    .setLeaderAddress(other.address())
                    .build();
        };
    }

    @AfterEach
    void close() {
        muster.close();
        node.close();
        other.close();
    }

    @Test
    void clientGoesOnAtAMemberWhenItsOnlyEndpointDies() {
        openSession("");
        awaitNodes(node.address(), other.address());
        node.kill();

        assertAnsweredBy(other);
    }

    @Test
    void configuredEndpointIsTriedAgainWhenNoMemberAnswers() {
        openSession("");
        awaitNodes(node.address(), other.address());
        node.kill();
        assertAnsweredBy(other);
        other.kill();
        node.restart();

        assertAnsweredBy(node);
    }

    @Test
    void failedMemberIsUsedAgainWithoutAnotherNodeThatNamesIt() {
        openSession("");
        awaitNodes(node.address(), other.address());
        node.kill();
        other.kill();
        muster.startWrite("w");
        awaitNodes(node.address());
        other.restart();

        awaitNodes(node.address(), other.address());
    }

    @Test
    void memberThatLeftIsForgotten() {
        openSession("");
        awaitNodes(node.address(), other.address());
        members(member(node.address(), "disk-1"));

        awaitNodes(node.address());
    }

    @Test
    void addressThatDoesNotAnswerIsNotUsed() throws IOException {
        // Accepts connections but never answers, which costs a client more time than a refused connection.
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            members(member(node.address(), "disk-1"), member(address, "disk-3"), member(other.address(), "disk-2"));
            FakeSession stream = openSession(address);
            awaitNodes(node.address(), other.address());
            CompletableFuture<WriteResult> write = muster.write("w");
            stream.accept(stream.request(), 101);

            assertThat(write.join().position().revision()).isEqualTo(101);
        }
    }

    @Test
    void checkOfAMemberOutlastsAShortRequestTimeout() {
        Duration timeout = Duration.ofMillis(500);
        AtomicLong allowedMillis = new AtomicLong();
        other.status = request -> {
            allowedMillis.accumulateAndGet(
                    Context.current().getDeadline().timeRemaining(TimeUnit.MILLISECONDS), Math::max);
            return StatusResponse.newBuilder().setStorageId("disk-2").build();
        };
        try (TestClient impatient = TestClient.withTimeout(timeout, node)) {
            impatient.startWrite("w");
            FakeSession stream = node.nextSession();
            stream.answerHello(11);
            stream.accept(stream.request(), 100);
            impatient.awaitNodes(List.of(node.address(), other.address()));

            assertThat(allowedMillis).hasValueGreaterThan(timeout.toMillis());
        }
    }

    @Test
    void nodeOfAnotherClusterAtTheAddressOfAMemberIsNotUsed() {
        try (FakeNode third = new FakeNode()) {
            third.status = request ->
                    StatusResponse.newBuilder().setStorageId("disk-3").build();
            members(
                    member(node.address(), "disk-1"),
                    member(other.address(), "disk-4"),
                    member(third.address(), "disk-3"));
            openSession("");
            awaitNodes(node.address(), third.address());

            // The client checks a member again only after it has processed the previous answer.
            advanceUntil(checks, 2);
            assertThat(muster.nodes()).doesNotContain(other.address());
        }
    }

    @Test
    void busySessionMovesToTheLeaderWhenThatAnswers() {
        muster.busySession(node, other.address());
        awaitNodes(node.address(), other.address());
        FakeSession next = other.nextSession();
        next.answerHello(11, other.address(), FakeSession.EPOCH);
        CompletableFuture<WriteResult> write = muster.write("w");
        next.accept(next.request(), 101);

        assertThat(write.join().position().revision()).isEqualTo(101);
        assertThat(node.sessions).isEmpty();
    }

    @Test
    void unchangedClusterIsAskedAtIncreasingIntervals() {
        long startNanos = muster.loop.nanoTime();
        node.lookup = request -> LookupResponse.getDefaultInstance();
        Outcomes.done(muster.client.lookupAsync(LookupQuery.of("payments").consistency(Consistency.LOCAL)));
        advanceUntil(memberRequests, 7);

        // Intervals of 1 and 2 seconds, and of 10 when all members are known.
        assertThat(Duration.ofNanos(muster.loop.nanoTime() - startNanos))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(45));
        assertThat(checks).hasValue(1);
    }

    @Test
    void sessionThatReportsTheMembersSavesTheRequestsUntilOneIsNew() {
        Member first = member(node.address(), "disk-1");
        FakeSession stream = openSession("");
        answerKeepAlive(stream, first);
        for (int i = 0; i < 10; i++) {
            muster.loop.advance(Duration.ofSeconds(3));
            answerKeepAlive(stream);
        }
        assertThat(memberRequests).hasValue(0);

        answerKeepAlive(stream, first, member(other.address(), "disk-2"));
        awaitNodes(node.address(), other.address());
    }

    /** Returns when the client has read the answer. */
    private void answerKeepAlive(FakeSession stream, Member... changed) {
        stream.send(ServerFrame.newBuilder()
                .setKeepAlive(KeepAliveResponse.getDefaultInstance())
                .addAllMembers(List.of(changed)));
        CompletableFuture<WriteResult> write = muster.write("w");
        stream.accept(stream.request(), 101);
        write.join();
    }

    @Test
    void clientWithoutDiscoveryAsksItsEndpointsOnly() {
        try (TestClient strict = TestClient.withoutDiscovery(node)) {
            strict.startWrite("w");
            FakeSession stream = node.nextSession();
            stream.answerHello(11, other.address(), FakeSession.EPOCH);
            stream.accept(stream.request(), 100);
            strict.loop.advance(Discovery.MAX_INTERVAL);
            stream.drop();

            node.nextSession();
            assertThat(memberRequests).hasValue(0);
            assertThat(other.sessions).isEmpty();
        }
    }

    /** Opens a session at the configured endpoint, which reports the given leader. */
    private FakeSession openSession(String leader) {
        CompletableFuture<WriteResult> write = muster.write("first");
        FakeSession stream = node.nextSession();
        stream.answerHello(11, leader, FakeSession.EPOCH);
        stream.accept(stream.request(), 100);
        assertThat(write.join().position().revision()).isEqualTo(100);
        return stream;
    }

    private void assertAnsweredBy(FakeNode expected) {
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession stream = expected.nextSession();
        stream.answerHello(11);
        stream.accept(stream.request(), 102);

        assertThat(write.join().position().revision()).isEqualTo(102);
    }

    /** Advances the clock until a node has received this many requests. */
    private void advanceUntil(AtomicInteger requests, int expected) {
        await().pollInterval(Duration.ofMillis(2)).until(() -> {
            muster.loop.advance(STEP);
            return requests.get() >= expected;
        });
    }

    private void awaitNodes(String... addresses) {
        muster.awaitNodes(List.of(addresses));
    }

    private void members(Member... all) {
        MembersResponse answer =
                MembersResponse.newBuilder().addAllMembers(List.of(all)).build();
        node.members = request -> {
            memberRequests.incrementAndGet();
            return answer;
        };
        other.members = node.members;
    }

    private static Member member(String address, String storageId) {
        return Member.newBuilder().setAddress(address).setStorageId(storageId).build();
    }
}
