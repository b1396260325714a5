// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Candidate;
import dev.muster.client.Change;
import dev.muster.client.Election;
import dev.muster.client.InstanceKey;
import dev.muster.client.LockRequest;
import dev.muster.client.LockStatus;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.server.testing.MusterTestServer;
import dev.muster.testing.Timed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks and elections of several clients with one registry. */
@Timeout(60)
final class LocksTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final MusterTestServer registry = MusterTestServer.start();
    private final MusterClient first = client("first");
    private final MusterClient second = client("second");

    private MusterClient client(String name) {
        return MusterClient.builder()
                .endpoints(registry.endpoint())
                .clientName(name)
                .connect();
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        registry.close();
    }

    @Test
    void oneClientHoldsALockAndTheNextOneHasAHigherToken() {
        MusterLock held = first.lock("jobs", Duration.ZERO);

        assertThat(held.isHeld()).isTrue();
        assertThatThrownBy(() -> second.lock("jobs", Duration.ZERO))
                .isInstanceOfSatisfying(MusterException.class, refusal -> {
                    assertThat(refusal.reason()).isEqualTo(MusterException.Reason.CONFLICT);
                    assertThat(refusal.detail()).startsWith("lock jobs: held by first on ");
                });
        assertThat(second.locks()).singleElement().satisfies(holder -> {
            assertThat(holder.lock()).isEqualTo("jobs");
            assertThat(holder.owner()).startsWith("first on ");
            assertThat(holder.token()).isEqualTo(held.token());
        });

        CompletableFuture<MusterLock> next =
                second.lockAsync(LockRequest.of("jobs").maxWait(SOON));
        held.close();

        assertThat(held.isHeld()).isFalse();
        assertThat(next.join().token()).isGreaterThan(held.token());
    }

    @Test
    void twoLocksOfOneClientAreIndependent() {
        MusterLock held = first.lock("jobs", Duration.ZERO);

        assertThatThrownBy(() -> first.lock("jobs", Duration.ZERO)).isInstanceOf(MusterException.class);
        try (MusterLock other = first.lock("mail", Duration.ZERO)) {
            assertThat(other.isHeld()).isTrue();
        }
        assertThat(held.isHeld()).isTrue();
    }

    @Test
    void lockThatWasTakenAwayIsGrantedAgainWhenItsHolderHasClosedIt() {
        MusterLock held = first.lock(LockRequest.of("jobs").ttl(Duration.ofMinutes(1)));

        Duration delay = second.lockAdmin().revoke("jobs", false);

        assertThat(delay).isBetween(SOON, Duration.ofMinutes(1));
        assertThat(second.locks()).isEmpty();
        assertThat(second.lockAdmin().list()).singleElement().matches(LockStatus::revoked);
        assertThatThrownBy(() -> held.keepFor(SOON)).hasMessageStartingWith("LEASE_UNKNOWN");
        assertThat(held.isHeld()).isFalse();
        assertThatThrownBy(() -> second.lock("jobs", Duration.ZERO)).hasMessageContaining("taken away");

        held.close();
        assertThat(second.lock("jobs", Duration.ZERO).isHeld()).isTrue();
    }

    @Test
    void closedClientReleasesItsLocksAndEndsItsAttempts() {
        MusterLock held = first.lock("jobs", Duration.ZERO);
        CompletableFuture<MusterLock> attempt =
                second.lockAsync(LockRequest.of("jobs").maxWait(SOON));

        second.close();
        assertThat(attempt).failsWithin(SOON);
        first.close();

        assertThat(held.isHeld()).isFalse();
        try (MusterClient third = client("third")) {
            assertThat(third.lock("jobs", Duration.ZERO).isHeld()).isTrue();
        }
    }

    @Test
    void waitEndsInTimeWhileAnotherClientHoldsTheLock() {
        MusterLock held = first.lock("jobs", Duration.ZERO);
        long begin = System.nanoTime();
        try (MusterClient patient = MusterClient.builder()
                .endpoints(registry.endpoint())
                .requestTimeout(Duration.ofSeconds(50))
                .connect()) {
            assertThatThrownBy(() -> patient.lock("jobs", Duration.ofMillis(200)))
                    .isInstanceOfSatisfying(
                            MusterException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(MusterException.Reason.CONFLICT));
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isBetween(Duration.ofMillis(200), SOON);
        held.close();
    }

    @Test
    @Tag("system")
    void keptLockOutlivesItsClientAndEndsInTime() {
        MusterLock held = first.lock("jobs", Duration.ZERO);
        long token = held.token();

        long before = System.nanoTime();
        held.keepFor(Duration.ofSeconds(6));
        first.close();

        assertThat(second.locks())
                .singleElement()
                .satisfies(holder -> assertThat(holder.token()).isEqualTo(token));
        assertThat(second.lock("jobs", SOON).token()).isGreaterThan(token);
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofSeconds(6));
    }

    @Test
    @Tag("integration")
    @Timed
    void oneOfTwoWaitingClientsSoonHasAReleasedLock() {
        List<Duration> times = new ArrayList<>();
        MusterLock held = first.lock("jobs", Duration.ZERO);
        for (int i = 0; i < 15; i++) {
            List<CompletableFuture<MusterLock>> waiting = Stream.of(first, second)
                    .map(client -> client.lockAsync(LockRequest.of("jobs").maxWait(SOON)))
                    .toList();
            await().atMost(SOON).until(() -> waiters() == 2);

            long released = System.nanoTime();
            held.close();
            held = (MusterLock) CompletableFuture.anyOf(waiting.toArray(CompletableFuture[]::new))
                    .join();
            times.add(Duration.ofNanos(System.nanoTime() - released));
            waiting.forEach(each -> each.cancel(false));
            await().atMost(SOON).until(() -> waiters() == 0);
        }

        Collections.sort(times);
        assertThat(times.get(times.size() / 2)).as("median of %s", times).isLessThan(Duration.ofMillis(100));
    }

    private int waiters() {
        return first.lockAdmin()
                .list()
                .mapToInt(lock -> lock.waiters().orElseThrow())
                .sum();
    }

    /** More waiters than the calls that a node accepts on one connection. */
    @Test
    void manyWaitersOfOneClientHoldUpNoOtherCall() {
        MusterLock held = first.lock("jobs", Duration.ZERO);
        List<CompletableFuture<MusterLock>> waiting = IntStream.range(0, 300)
                .mapToObj(i -> first.lockAsync(LockRequest.of("jobs").maxWait(Duration.ofMinutes(1))))
                .toList();
        await().atMost(SOON).until(() -> waiters() == waiting.size());

        held.close();

        await().atMost(SOON).until(() -> waiting.stream().anyMatch(CompletableFuture::isDone));
        assertThat(waiting)
                .filteredOn(CompletableFuture::isDone)
                .singleElement()
                .matches(next -> next.join().isHeld());
    }

    @Test
    void anotherCandidateIsElectedWhenTheLeaderResigns() {
        Queue<String> events = new ConcurrentLinkedQueue<>();
        Election leader = first.elect("billing", candidate("first", events));
        await().atMost(SOON).until(() -> events.contains("first elected"));
        assertThat(leader.isLeader()).isTrue();
        Election follower = second.elect("billing", candidate("second", events));

        assertThat(follower.isLeader()).isFalse();
        leader.close();
        await().atMost(SOON).until(() -> events.contains("second elected"));
        assertThat(follower.isLeader()).isTrue();
        assertThat(events).containsExactly("first elected", "second elected");
        follower.close();
    }

    @Test
    @Tag("system")
    void leaderWhoseLockIsTakenAwayIsToldAndTakesPartAgain() {
        Queue<String> events = new ConcurrentLinkedQueue<>();
        Election leader = first.elect("billing", candidate("first", events));
        await().atMost(SOON).until(leader::isLeader);

        second.writeDirect(Change.deregister(new InstanceKey("locks", "billing", "holder")));

        await().atMost(SOON).until(() -> events.size() == 3);
        assertThat(events).containsExactly("first elected", "first lost", "first elected");
        leader.close();
    }

    private static Candidate candidate(String name, Queue<String> events) {
        return new Candidate() {
            @Override
            public void onElected(long token) {
                events.add(name + " elected");
            }

            @Override
            public void onLost() {
                events.add(name + " lost");
            }
        };
    }
}
