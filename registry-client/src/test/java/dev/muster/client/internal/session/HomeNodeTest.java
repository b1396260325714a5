// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.WriteResult;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Session and views of a client share one node. */
@Timeout(60)
class HomeNodeTest {
    private static final Error LEADER_LOST =
            Error.newBuilder().setReason(Reason.REASON_UNAVAILABLE).build();

    private final FakeNode home = new FakeNode();
    private final FakeNode leader = new FakeNode();
    private final TestClient muster = TestClient.withoutDiscovery(TestClient.LONG_TIMEOUT, home, leader);
    private final StatusResponse serving = StatusResponse.newBuilder()
            .setReady(true)
            .setClusterId(FakeSession.CLUSTER)
            .setLeaderAddress(leader.address())
            .build();

    @BeforeEach
    void serve() {
        home.status = request -> serving;
        leader.status = home.status;
    }

    @AfterEach
    void close() {
        muster.close();
        home.close();
        leader.close();
    }

    @Test
    void sessionStaysAtHomeAcrossAChangeOfTheLeader() {
        accept(home).end(LEADER_LOST);
        home.nextSession()
                .end(LEADER_LOST.toBuilder()
                        .setReason(Reason.REASON_NOT_LEADER)
                        .setLeader(leader.address())
                        .build());

        accept(home);

        assertThat(leader.sessions).isEmpty();
    }

    @Test
    void homeThatFindsNoLeaderIsLeftWhileTheLeaseLives() {
        accept(home).end(LEADER_LOST);
        for (int attempt = 0; attempt < 2; attempt++) {
            FakeSession waiting = home.nextSession();
            muster.advanceAndAwaitAnswers(RoutingTimeouts.ELECTION_WAIT.dividedBy(2), 0);
            waiting.end(LEADER_LOST);
        }

        assertThat(leader.nextSession().hello().getSession()).isEqualTo(11);
    }

    @Test
    void busySessionMovesToTheLeaderAndReturnsWhenItIsQuiet() {
        muster.busySession(home, leader.address());
        FakeSession direct = leader.nextSession();
        direct.answerHello(11, leader.address(), FakeSession.EPOCH);

        assertThat(timeUntilNextStream(direct))
                .isGreaterThanOrEqualTo(RoutingTimeouts.BUSY_AFTERMATH)
                .isLessThan(RoutingTimeouts.BUSY_AFTERMATH.plus(TestClient.TTL));
        assertThat(home.nextSession().hello().getSession()).isEqualTo(11);
    }

    @Test
    void viewsFollowTheSessionToANewHome() {
        FakeSession first = accept(home);
        muster.client.view("payments");
        FakeWatch views = home.nextWatch();
        views.answerHello();
        views.snapshot(views.subscription().getWatch(), 7, "a");
        first.end(Error.newBuilder().setReason(Reason.REASON_INTERNAL).build());
        accept(leader);

        assertThat(leader.nextWatch().subscription().getResumeToken()).isEqualTo(FakeWatch.token(7));
    }

    @Test
    void clientReturnsToItsFirstHomeOnlyWhenThatServesItsCluster() {
        AtomicInteger checks = new AtomicInteger();
        home.status = request -> checks.incrementAndGet() == 1
                ? serving.toBuilder().setClusterId("another").build()
                : serving;
        accept(home).drop();
        FakeSession away = leader.nextSession();
        away.answerHello(11);

        assertThat(timeUntilNextStream(away)).isGreaterThanOrEqualTo(RoutingTimeouts.MIN_RETURN.multipliedBy(2));
        assertThat(home.nextSession().hello().getSession()).isEqualTo(11);
    }

    private FakeSession accept(FakeNode node) {
        CompletableFuture<WriteResult> write = muster.write("w");
        FakeSession stream = node.nextSession();
        stream.answerHello(11, leader.address(), FakeSession.EPOCH);
        stream.accept(stream.request(), 100);
        write.join();
        return stream;
    }

    private Duration timeUntilNextStream(FakeSession current) {
        long start = muster.loop.nanoTime();
        while (!current.ended.isDone()) {
            passASecond(current);
        }
        return Duration.ofNanos(muster.loop.nanoTime() - start);
    }

    /** The answer to a write shows that the client has read all earlier frames, so the clock does not outrun them. */
    private void passASecond(FakeSession current) {
        CompletableFuture<WriteResult> write = muster.write("w");
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            if (current.hasRequest()) {
                current.accept(current.request(), 100);
            }
            return write.isDone() || current.ended.isDone();
        });
        muster.advanceAndAwaitAnswers(Duration.ofSeconds(1), 0);
    }
}
