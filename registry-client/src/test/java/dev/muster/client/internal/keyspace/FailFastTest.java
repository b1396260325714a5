// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Key;
import dev.muster.client.Keyspace;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A caller waits in real time, and the timeout here is longer than a test may take. */
@Timeout(60)
class FailFastTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String OUTAGE = "no leader has answered";

    private final FakeKeyspace registry = new FakeKeyspace();
    private final FakeNode node = new FakeNode(registry);
    private final TestClient muster = TestClient.withoutDiscovery(TIMEOUT, node);

    @BeforeEach
    void reportEpoch() {
        node.status = request ->
                StatusResponse.newBuilder().setHeader(registry.header()).build();
    }

    @AfterEach
    void close() {
        muster.close();
        node.close();
    }

    @Test
    void anIdleServerHoldsAThousandNumbers() {
        registry.rate = 1_000;
        Keyspace keys = muster.client.keyspace("invoice").failFast();
        issue(session());

        await().until(() -> registry.mark.get() == 1_001);
        assertThat(take(keys, 1_000)).isEqualTo(1_000);
    }

    @Test
    void aKeyspaceThatCannotHaveARateGetsAReserve() {
        registry.width = 96;
        muster.client.keyspace("invoice").failFast();
        issue(session());

        await().until(() -> registry.mark.get() > 900);
    }

    @Test
    void theTimeCountsFromTheLossOfContactAndOtherHoldersStillWait() {
        Keyspace shared = muster.client.keyspace("invoice", MINUTE);
        Keyspace keys = shared.failFast();
        FakeSession stream = session();
        keys.prefetch();
        loseContact(stream);
        muster.loop.skip(TIMEOUT);
        take(keys, KeySetSizing.MIN_SIZE);

        CompletableFuture<Key> patient = next(shared);
        assertThat(failure(next(keys))).hasMessageContaining(OUTAGE);
        assertThat(failure(next(muster.client.keyspace("other").failFast()))).hasMessageContaining(OUTAGE);
        assertThat(patient).isNotDone();
    }

    @Test
    void aWaitingCallerFailsWhenTheTimeIsOver() {
        Keyspace keys = muster.client.keyspace("invoice").failFast();
        node.nextSession();
        muster.loop.run(() -> muster.loop.skip(TIMEOUT.minusMillis(200)));
        CompletableFuture<Key> waiting = next(keys);
        await().during(Duration.ofMillis(300)).until(() -> !waiting.isDone());
        muster.loop.skip(Duration.ofMillis(200));

        assertThat(failure(waiting)).hasMessageContaining(OUTAGE);
    }

    @Test
    void theReserveIsFilledWithoutACallerWhenTheLeaderReturns() {
        registry.refusal = ErrorMapper.error(Reason.REASON_UNKNOWN_OUTCOME, "no majority");
        Keyspace keys = muster.client.keyspace("invoice", MINUTE).failFast();
        FakeSession stream = node.nextSession();
        await().until(() -> !registry.requests.isEmpty());
        muster.loop.skip(TIMEOUT);
        assertThat(failure(next(keys))).hasMessageContaining(OUTAGE);
        // The request ends at its deadline.
        await().pollInterval(Duration.ofMillis(20))
                .during(Duration.ofMillis(200))
                .until(() -> {
                    muster.advanceAndAwaitAnswers(Duration.ofMillis(100), 0);
                    return registry.mark.get() == 1;
                });

        registry.refusal = null;
        stream.answerHello(11);
        await().until(() -> {
            node.sessions.forEach(later -> later.answerHello(11));
            node.sessions.clear();
            muster.loop.advance(Duration.ofMillis(100));
            return registry.mark.get() > 1;
        });
        await().ignoreExceptions().until(() -> keys.nextLong() == 1);
    }

    @Test
    void keepAlivesDoNotHideALeaderThatCannotCommit() {
        registry.stalls = true;
        Keyspace keys = muster.client.keyspace("invoice", MINUTE).failFast();
        await().until(() -> !registry.requests.isEmpty());
        FakeSession stream = session();
        await().until(() -> stream.keepAlives() == 1);
        muster.loop.advance(TestClient.TTL.dividedBy(3));
        await().until(() -> stream.keepAlives() == 2);
        muster.loop.run(() -> muster.loop.skip(TIMEOUT.minus(TestClient.TTL.dividedBy(3))));

        assertThat(failure(next(keys))).hasMessageContaining(OUTAGE);
    }

    @Test
    void aCallerWaitsThroughAFailover() {
        Keyspace keys = muster.client.keyspace("invoice").failFast();
        FakeSession first = node.nextSession();
        first.drop();
        FakeSession second = node.nextSession();
        CompletableFuture<Key> waiting = next(keys);
        muster.loop.run(() -> muster.loop.skip(Duration.ofMillis(500)));
        second.answerHello(11);
        issue(second);

        assertThat(done(waiting)).isEqualTo(Key.of(1));
    }

    @Test
    void withoutAReserveACallerFailsAtOnceAndTriesTheLeader() {
        Keyspace keys = muster.client.keyspace("invoice", Duration.ZERO).failFast();
        node.nextSession();
        muster.loop.run(() -> muster.loop.skip(TIMEOUT));

        assertThat(failure(next(keys))).hasMessageContaining(OUTAGE);
        await().ignoreExceptions().until(() -> keys.nextLong() > 1);
    }

    private void loseContact(FakeSession stream) {
        await().until(() -> stream.keepAlives() == 1);
        stream.drop();
        node.nextSession().hello();
        registry.stalls = true;
    }

    private FakeSession session() {
        FakeSession stream = node.nextSession();
        stream.answerHello(11);
        return stream;
    }

    private void issue(FakeSession stream) {
        Request request = stream.request();
        stream.reply(
                request.getCorrelation(), Result.newBuilder().setNextKeySet(registry.issue(request.getNextKeySet())));
    }

    private static CompletableFuture<Key> next(Keyspace keys) {
        return CompletableFuture.supplyAsync(keys::next, task -> new Thread(task).start());
    }

    /** Returns the last number. */
    private static long take(Keyspace keys, int count) {
        return Stream.generate(keys::nextLong)
                .limit(count)
                .reduce((first, second) -> second)
                .orElseThrow();
    }
}
