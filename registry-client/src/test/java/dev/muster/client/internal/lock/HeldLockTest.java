// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.FakeNode;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.TestClient;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.Header;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a client counts a lock as lost. */
@Timeout(60)
class HeldLockTest {
    private static final long LEASE = 7;
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Header OTHER_CLUSTER =
            Header.newBuilder().setEpochId(5).setEpochOrdinal(1).build();

    private final FakeNode node = new FakeNode();
    private final TestClient muster = TestClient.withoutDiscovery(TestClient.LONG_TIMEOUT, node);
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private FakeWatch stream;
    private long watch;
    private MusterLock lock;

    @AfterEach
    void close() {
        muster.close();
        node.close();
    }

    /** Acquires the lock in epoch 1, as the registration with incarnation 5. */
    private void acquire() {
        node.grantLease = request -> GrantLeaseResponse.newBuilder()
                .setHeader(epoch(1))
                .setLease(LEASE)
                .build();
        node.register = request -> RegisterResponse.newBuilder()
                .setHeader(epoch(1))
                .setIncarnation(5)
                .build();
        node.keepAlive =
                request -> KeepAliveResponse.newBuilder().setHeader(epoch(1)).build();
        CompletableFuture<MusterLock> acquired =
                muster.client.lockAsync(LockRequest.of("billing").ttl(TTL));
        stream = node.nextWatch();
        stream.answerHello();
        watch = stream.subscription().getWatch();
        stream.snapshot(watch, 4);
        lock = done(acquired);
        // The lock sets its timers after the result is complete.
        muster.loop.run(() -> {});
        var unused = lock.onLost(() -> lost.complete(null));
        assertThat(lock.isHeld()).isTrue();
        assertThat(lock.token()).isEqualTo((1L << 48) + 5);
    }

    private static Header epoch(long ordinal) {
        return Header.newBuilder()
                .setEpochId(FakeWatch.EPOCH + ordinal - 1)
                .setEpochOrdinal(ordinal)
                .build();
    }

    @Test
    void lockIsLostBeforeTheRegistryFreesIt() {
        acquire();
        node.keepAlive = request -> {
            throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_UNAVAILABLE, "no leader"));
        };

        muster.loop.skip(TTL.multipliedBy(2).dividedBy(3).minusMillis(1));
        assertThat(lock.remainingTime()).isEqualTo(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isTrue();
        muster.loop.skip(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();

        muster.loop.advance(Duration.ofMillis(1));
        done(lost);
        // The last third of the ttl is the time in which the holder ends its work.
        assertThatNothingIsRevoked();
    }

    /** After a restore another client can have a lease with the same number. */
    @Test
    void renewalAfterARestoreEndsTheLockAndNoLease() {
        acquire();
        node.keepAlive =
                request -> KeepAliveResponse.newBuilder().setHeader(epoch(2)).build();

        muster.loop.advance(TTL.dividedBy(6));
        done(lost);
        assertThatNothingIsRevoked();
    }

    @Test
    void renewalInAnotherClusterDoesNotExtendTheLock() {
        acquire();
        node.keepAlive = request ->
                KeepAliveResponse.newBuilder().setHeader(OTHER_CLUSTER).build();

        muster.advanceAndAwaitAnswers(TTL.dividedBy(6), 0);

        assertThat(lock.remainingTime()).isEqualTo(TTL.dividedBy(2));
    }

    @Test
    void lockIsNotKeptInAnotherCluster() {
        acquire();
        node.grantLease = request -> GrantLeaseResponse.newBuilder()
                .setHeader(OTHER_CLUSTER)
                .setLease(LEASE + 1)
                .build();

        assertThatThrownBy(() -> lock.keepFor(Duration.ofMinutes(10))).hasMessageContaining("another cluster");
        assertThat(lock.remainingTime()).isLessThan(TTL);
    }

    @Test
    void lockIsAcquiredOnlyInTheClusterOfItsView() {
        AtomicInteger tries = new AtomicInteger();
        node.grantLease = request -> GrantLeaseResponse.newBuilder()
                .setHeader(tries.incrementAndGet() == 1 ? OTHER_CLUSTER : epoch(1))
                .setLease(LEASE)
                .build();
        node.register = request -> RegisterResponse.newBuilder()
                .setHeader(tries.get() == 2 ? OTHER_CLUSTER : epoch(1))
                .setIncarnation(tries.get())
                .build();
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(LockRequest.of("billing"));
        stream = node.nextWatch();
        stream.answerHello();
        stream.snapshot(stream.subscription().getWatch(), 1);

        assertThat(done(acquired).token()).isEqualTo((1L << 48) + 3);
        assertThat(node.revokedLeases).isEmpty();
    }

    @Test
    void listAfterARestoreEndsTheLockAndNoLease() {
        acquire();
        stream.epoch(78, 2).snapshot(watch, 3, "holder");

        done(lost);
        assertThatNothingIsRevoked();
    }

    @Test
    void keptLockMovesToALeaseThatEndsInTimeAndIsNotRenewed() {
        acquire();
        node.grantLease = request -> {
            assertThat(request.getTtlMillis()).isEqualTo(600_600);
            return GrantLeaseResponse.newBuilder()
                    .setHeader(epoch(1))
                    .setLease(LEASE + 1)
                    .build();
        };
        node.register = request -> {
            assertThat(request.getLease()).isEqualTo(LEASE + 1);
            assertThat(request.getSupersedes()).isEqualTo(5);
            assertThat(request.hasAbsent()).isFalse();
            return RegisterResponse.newBuilder()
                    .setHeader(epoch(1))
                    .setIncarnation(5)
                    .build();
        };
        node.keepAlive = request -> {
            throw new AssertionError("renewed: " + request);
        };

        lock.keepFor(Duration.ofMinutes(10));
        assertThat(FakeNode.take(node.revokedLeases, "end of the first lease")).isEqualTo(LEASE);

        muster.loop.skip(Duration.ofMinutes(10).minusMillis(1));
        assertThat(lock.isHeld()).isTrue();
        pass(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();
        done(lost);
        assertThat(FakeNode.take(node.revokedLeases, "end of the second lease")).isEqualTo(LEASE + 1);
    }

    @Test
    void lockIsKeptForLongerThanALeaseLasts() {
        acquire();
        List<Integer> ttls = new CopyOnWriteArrayList<>();
        node.grantLease = request -> {
            ttls.add(request.getTtlMillis());
            return GrantLeaseResponse.newBuilder()
                    .setHeader(epoch(1))
                    .setLease(LEASE + ttls.size())
                    .build();
        };

        lock.keepFor(Duration.ofMinutes(80));
        pass(Duration.ofMinutes(30));
        await().until(() -> ttls.size() == 2);

        assertThat(ttls).containsExactly(3_600_000, 3_003_000);
        // Answers arrive on other threads than the clock's.
        await().untilAsserted(() -> {
            assertThat(FakeNode.take(node.revokedLeases, "end of a lease")).isEqualTo(LEASE + 1);
        });
        // The client revokes the old lease first, and records the end of the new one in its next task.
        muster.loop.run(() -> {});
        muster.loop.skip(Duration.ofMinutes(50).minusMillis(1));
        assertThat(lock.isHeld()).isTrue();
        muster.loop.skip(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();
    }

    /** Runs the timers that are due then once each: many of them repeat. */
    private void pass(Duration time) {
        muster.loop.skip(time.minusNanos(1));
        muster.loop.advance(Duration.ofNanos(1));
    }

    @Test
    void failedChangeOfTheLeaseLeavesTheShorterTime() {
        acquire();
        node.grantLease = request -> GrantLeaseResponse.newBuilder()
                .setHeader(epoch(1))
                .setLease(LEASE + 1)
                .build();
        node.register = request -> {
            throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_LIMIT, "too many leases"));
        };

        assertThatThrownBy(() -> lock.keepFor(Duration.ofMinutes(10))).isInstanceOf(MusterException.class);

        muster.loop.skip(TTL.multipliedBy(2).dividedBy(3));
        assertThat(lock.isHeld()).isFalse();
        assertThatThrownBy(() -> lock.keepFor(Duration.ofMinutes(10)))
                .isInstanceOfSatisfying(
                        MusterException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(MusterException.Reason.LEASE_UNKNOWN));
    }

    @Test
    void shorterTimeAppliesBeforeTheRegistryHasAnswered() {
        acquire();
        AtomicBoolean heldAfterTheShorterTime = new AtomicBoolean(true);
        node.grantLease = request -> GrantLeaseResponse.newBuilder()
                .setHeader(epoch(1))
                .setLease(LEASE + 1)
                .build();
        node.register = request -> {
            muster.loop.skip(Duration.ofSeconds(1));
            heldAfterTheShorterTime.set(lock.isHeld());
            return RegisterResponse.newBuilder()
                    .setHeader(epoch(1))
                    .setIncarnation(5)
                    .build();
        };

        lock.keepFor(Duration.ofSeconds(1));

        assertThat(heldAfterTheShorterTime).isFalse();
    }

    @Test
    void lockOfAnotherProcessCannotBeKept() {
        acquire();
        node.grantLease = request -> GrantLeaseResponse.newBuilder()
                .setHeader(epoch(1))
                .setLease(LEASE + 1)
                .build();
        node.register = request -> {
            throw ErrorStatus.of(ErrorMapper.error(Reason.REASON_FENCED, "another process has the lock"));
        };

        assertThatThrownBy(() -> lock.keepFor(Duration.ofMinutes(10)))
                .isInstanceOfSatisfying(
                        MusterException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(MusterException.Reason.LEASE_UNKNOWN));
        assertThat(lock.isHeld()).isFalse();
        done(lost);
    }

    private void assertThatNothingIsRevoked() {
        assertThat(lock.isHeld()).isFalse();
        lock.close();
        assertThat(node.revokedLeases).isEmpty();
    }
}
