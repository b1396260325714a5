// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.Keyspace;
import dev.muster.client.MusterException;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeSession;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.v1.Error;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Reason;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReserveTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Error THROTTLED = ErrorMapper.error(Reason.REASON_LIMIT, "ceiling").toBuilder()
            .setRetryAfterMillis(200)
            .build();

    private final FakeKeyspace registry = new FakeKeyspace();
    private final FakeNode node = new FakeNode(registry);
    private final TestClient muster = TestClient.withoutDiscovery(TestClient.LONG_TIMEOUT, node);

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
    void aRateBringsAReserveThatOutlastsTheSession() {
        registry.rate = 1_000;
        Keyspace keys = muster.client.keyspace("invoice");
        CompletableFuture<Void> fetched = CompletableFuture.runAsync(keys::prefetch);
        FakeSession stream = session();
        issue(stream);
        done(fetched);
        // On the loop, which would otherwise size the reserve by whatever part of these numbers it sees used.
        done(CompletableFuture.supplyAsync(() -> take(keys, 16), muster.loop::execute));
        take(keys, 1);
        stream.end(ErrorMapper.error(Reason.REASON_SESSION_UNKNOWN, "session 11 ended"));
        node.kill();
        muster.loop.skip(MINUTE);

        assertThat(take(keys, 159)).startsWith(18L).endsWith(176L);
    }

    @Test
    void aShortJobSpendsAboutTenTimesWhatItUses() {
        registry.rate = 1_000;
        Keyspace keys = muster.client.keyspace("invoice");
        CompletableFuture<List<Long>> job = CompletableFuture.supplyAsync(() -> take(keys, 20_000));
        issue(session());
        done(job);
        muster.advanceAndAwaitAnswers(PrefetchedKeys.REVIEW_DELAY, 0);

        assertThat(registry.mark.get()).isBetween(20_000L, 300_000L);
    }

    @Test
    void refillsInTheBackgroundAndRestsWhileIdle() {
        Keyspace keys = muster.client.keyspace("invoice", MINUTE);
        take(keys, 11);
        muster.loop.advance(PrefetchedKeys.REVIEW_DELAY);
        await().until(() -> registry.requests.size() == 2);
        assertThat(take(keys, 6)).endsWith(17L);
        muster.loop.skip(MINUTE);
        muster.advanceAndAwaitAnswers(Duration.ofHours(1), 0);

        assertThat(registry.requests)
                .map(request -> List.of(request.getSize(), request.getUpTo(), (int) request.getInReserve()))
                .startsWith(List.of(1, 16, 0), List.of(0, 595, 5));
        int before = registry.requests.size();
        muster.advanceAndAwaitAnswers(Duration.ofHours(1), 0);
        assertThat(registry.requests).hasSize(before);
        assertThat(node.sessions).isEmpty();
    }

    @Test
    void onlyAReserveWithARateOutlastsItsEpoch() {
        Keyspace plain = muster.client.keyspace("plain", MINUTE);
        Keyspace rated = muster.client.keyspace("rated", MINUTE);
        plain.prefetch();
        registry.rate = 1_000;
        rated.prefetch();
        registry.replace(5_000);
        muster.client.keyspaces().ledger("other", Instant.EPOCH);

        assertThat(rated.nextLong()).isEqualTo(17);
        assertThat(plain.nextLong()).isEqualTo(5_000);
    }

    @Test
    void aRefusedRefillRevealsARestore() {
        Keyspace keys = muster.client.keyspace("invoice", MINUTE);
        take(keys, 5);
        registry.replace(1);
        registry.refusal = ErrorMapper.error(Reason.REASON_CLOSED, "closed by a restore");
        muster.loop.advance(PrefetchedKeys.REVIEW_DELAY);

        await().untilAsserted(() -> assertThatThrownBy(keys::prefetch).hasMessageContaining("closed by a restore"));
    }

    @Test
    void numbersOfAnEmptyClusterAreRefusedUntilTheKeyspaceIsAdvanced() {
        try (Keyspace before = muster.client.keyspace("invoice", Duration.ZERO)) {
            take(before, 3);
        }
        registry.replace(1);
        Keyspace keys = muster.client.keyspace("invoice", MINUTE);
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(keys::next).hasMessageContainingAll("CLOSED", "up to 3", "muster keys advance invoice");
            assertThatThrownBy(() -> keys.nextSet(5)).hasMessageContaining("with N above 17");
        }
        assertThat(registry.mark).hasValue(17);

        registry.mark.set(18);
        assertThat(muster.client.keyspace("invoice", Duration.ZERO).nextLong()).isEqualTo(18);
    }

    @Test
    void anEpochFieldMayFall() {
        registry.width = 96;
        Keyspace keys = muster.client.keyspace("invoice", Duration.ZERO);
        Key before = keys.next();
        registry.replace(1);

        assertThat(keys.next()).isLessThan(before);
    }

    @Test
    void lateSetsAreComparedOnlyWithOtherEpochs() {
        DuplicateNumberGuard guard = new DuplicateNumberGuard();

        assertThat(guard.admits(new KeySet(Key.of(11), 10), 1)).isTrue();
        assertThat(guard.admits(new KeySet(Key.of(1), 10), 1)).isTrue();
        assertThat(guard.admits(new KeySet(Key.of(31), 10), 2)).isTrue();
        assertThat(guard.admits(new KeySet(Key.of(21), 10), 2)).isTrue();
        assertThat(guard.admits(new KeySet(Key.of(20), 1), 2)).isFalse();
    }

    @Test
    void withoutAnyReserveEachNumberIsOneRequest() {
        assertThat(take(muster.client.keyspace("invoice", Duration.ZERO), 3)).containsExactly(1L, 2L, 3L);
        muster.advanceAndAwaitAnswers(MINUTE, 0);

        assertThat(registry.requests)
                .hasSize(3)
                .containsOnly(NextKeySetRequest.newBuilder()
                        .setKeyspace("invoice")
                        .setSize(1)
                        .build());
        assertThatThrownBy(() -> muster.client.keyspace("invoice", MINUTE.negated()))
                .hasMessageContaining("0 to 24 hours");
    }

    @Test
    void callersWaitForTheCeilingWithinTheirTimeout() {
        Keyspace keys = muster.client.keyspace("invoice");
        CompletableFuture<KeySet> set = CompletableFuture.supplyAsync(() -> keys.nextSet(5));
        FakeSession stream = session();
        throttle(stream, THROTTLED);
        awaitRetry(stream);
        issue(stream);
        assertThat(done(set)).isEqualTo(new KeySet(Key.of(1), 5));

        set = CompletableFuture.supplyAsync(() -> keys.nextSet(5));
        throttle(stream, THROTTLED.toBuilder().setRetryAfterMillis(60_000).build());
        assertThat(failure(set).reason()).isEqualTo(MusterException.Reason.LIMIT);

        CompletableFuture<Key> next = CompletableFuture.supplyAsync(keys::next);
        // An operator may raise the ceiling at any time, so the client does not wait this long.
        throttle(stream, THROTTLED.toBuilder().setRetryAfterMillis(3_600_000).build());
        throttle(stream, THROTTLED);
        await().untilAsserted(() ->
                assertThatThrownBy(() -> keys.next(Duration.ZERO)).hasMessageContainingAll("LIMIT", "ceiling"));
        awaitRetry(stream);
        issue(stream);
        assertThat(done(next)).isEqualTo(Key.of(6));
    }

    @Test
    void aKeyspaceStaysOpenForItsOtherHolders() {
        Keyspace mine = muster.client.keyspace("invoice", MINUTE);
        try (Keyspace yours = muster.client.keyspace("invoice", MINUTE)) {
            assertThat(yours.nextLong()).isEqualTo(1);
        }
        assertThat(mine.nextLong()).isEqualTo(2);
        assertThat(muster.client.keyspacesInUse()).containsExactly("invoice");

        mine.close();
        assertThatThrownBy(mine::nextLong).isInstanceOf(IllegalStateException.class);
        assertThat(muster.client.keyspacesInUse()).isEmpty();
    }

    @Test
    void threadsShareAReserveWithoutGapsOrRepeats() {
        Keyspace keys = muster.client.keyspace("invoice", Duration.ofMillis(500));
        List<CompletableFuture<List<Long>>> takers = Stream.generate(
                        () -> CompletableFuture.supplyAsync(() -> take(keys, 5_000), task -> new Thread(task).start()))
                .limit(4)
                .toList();

        assertThat(takers.stream()
                        .flatMap(taker -> done(taker).stream())
                        .sorted()
                        .toList())
                .isEqualTo(LongStream.rangeClosed(1, 20_000).boxed().toList());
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

    private static void throttle(FakeSession stream, Error error) {
        stream.refuse(stream.request(), error);
    }

    private void awaitRetry(FakeSession stream) {
        await().until(() -> {
            muster.loop.advance(Duration.ofMillis(50));
            return stream.hasRequest();
        });
    }

    private static List<Long> take(Keyspace keys, int count) {
        return Stream.generate(keys::nextLong).limit(count).toList();
    }
}
