// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterLock;
import dev.muster.client.internal.FakeWatch;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.legacy.LockNode.Call;
import dev.muster.client.internal.lock.legacy.LockNode.Gate;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Locks while a node belongs to another cluster, in which another process has the same lease and incarnation. */
final class RestoredRegistryTest extends LockFixture {
    private static final Duration SECOND = Duration.ofSeconds(1);

    RestoredRegistryTest() {
        super(2);
    }

    private void replace(LockNode replaced, long ordinal) {
        FakeRegistry other = new FakeRegistry(FakeWatch.EPOCH + 1, ordinal);
        other.giveToAnotherProcess();
        replaced.registry = other;
        replaced.received.clear();
    }

    @Test
    void renewalAfterARestoreEndsTheLockAndNoLease() {
        HeldLock lock = acquire(BILLING);
        replace(node, 2);

        pass(TTL.dividedBy(6), 1);

        done(lost);
        lock.close();
        assertThat(node.received).doesNotContain(Call.REVOKE);
    }

    @Test
    void listAfterARestoreEndsTheLockAndNoLease() {
        HeldLock lock = acquire(BILLING);

        stream.epoch(FakeWatch.EPOCH + 1, 2).snapshot(watch, 3, "holder");

        done(lost);
        lock.close();
        assertThat(node.received).doesNotContain(Call.REVOKE);
    }

    @Test
    void lockIsRenewedOnlyInItsEpoch() {
        HeldLock lock = acquire(BILLING);
        replace(node, 1);

        pass(TTL.dividedBy(6), 1);

        assertThat(node.received).containsOnly(Call.LOOKUP);
        assertThat(lock.remainingTime()).isEqualTo(TTL.multipliedBy(2).dividedBy(3));
    }

    @Test
    void lockIsKeptOnlyInItsEpoch() {
        HeldLock lock = acquire(BILLING);
        replace(node, 1);

        lock.keepFor(Duration.ofMinutes(10));

        assertThat(node.received).containsOnly(Call.LOOKUP);
        assertThat(registry.ttls()).containsExactly(600_600);
    }

    @Test
    void lockIsReleasedOnlyInItsEpoch() {
        HeldLock lock = acquire(BILLING);
        replace(node, 1);

        lock.close();

        assertThat(node.registry.holder()).isPresent();
        assertThat(registry.holder()).isEmpty();
    }

    @Test
    void leaseIsNotUsedInAnotherEpoch() {
        Gate grant = node.delayAnswer(Call.GRANT);
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING);
        showHolders();
        grant.awaitCall();
        replace(node, 1);
        node.registry.takeAway();

        grant.open();

        done(acquired);
        assertThat(node.registry.holder()).isEmpty();
        assertThat(registry.holder()).isPresent();
    }

    @Test
    void lockIsLostWhenTheClientLeavesItsCluster() {
        HeldLock lock = acquire(BILLING);

        leaveTheCluster();

        done(lost);
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void replacedClusterGrantsNoLock() {
        registry.giveToAnotherProcess();
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING.maxWait(Duration.ofMinutes(1)));
        showHolders("holder");
        settle();
        replace(nodes.get(1), 2);
        nodes.get(1).registry.takeAway();
        registry.takeAway();

        FakeWatch successor = leaveTheCluster().epoch(FakeWatch.EPOCH + 1, 2);
        successor.answerHello("c2");
        successor.snapshot(successor.subscription().getWatch(), 7);

        until(() -> {
            muster.loop.advance(SECOND.dividedBy(100));
            return acquired.isDone();
        });
        assertThat(done(acquired).token() >> 48).isEqualTo(2);
        assertThat(registry.holder()).isEmpty();
    }

    @Test
    void lastListOfTheReplacedClusterDoesNotEndALockOfTheSuccessor() {
        registry.giveToAnotherProcess();
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING.maxWait(SECOND));
        showHolders("holder");
        settle();
        replace(node, 2);
        node.registry.takeAway();
        leaveTheCluster().epoch(FakeWatch.EPOCH + 1, 2).answerHello("c2");
        until(() -> !muster.calls.awaitsFirstFrame(node.fake.address()));

        pass(SECOND, 1);

        assertThat(done(acquired).isHeld()).isTrue();
    }

    /** All nodes refuse the view. Returns the stream that accepts any cluster. */
    private FakeWatch leaveTheCluster() {
        stream.fail(Reason.REASON_WRONG_CLUSTER);
        nodes.get(1).fake.nextWatch().fail(Reason.REASON_WRONG_CLUSTER);
        return node.fake.nextWatch();
    }
}
