// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.service;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Locks while a node belongs to a cluster that was replaced, to a successor, or to another installation. */
final class OtherClusterTest extends ServiceFixture {
    /** Runs the repetitions that are due at once, until one has reached this node. */
    private void awaitCallAt(ScriptedNode next) {
        until(() -> {
            muster.loop.advance(Duration.ZERO);
            return next.acquires.size() + next.renewals.size() > 0;
        });
    }

    /** Makes the client use epoch 2, and then lets the first node belong to the cluster that it has replaced. */
    private void meetSuccessor() {
        node.belongTo(2, 2);
        CompletableFuture<Void> closed = acquire(BILLING).closeAsync();
        node.release();
        done(closed);
        other.belongTo(2, 2);
        node.belongTo(1, 1);
    }

    @Test
    void refusalOfAnotherClusterDoesNotEndTheLock() {
        HeldLock lock = acquire(BILLING);
        node.belongTo(9, 1);
        muster.loop.advance(RENEWAL);

        node.nextRenewal().refuse(Reason.REASON_NOT_FOUND);
        awaitCallAt(other);
        other.confirm(other.nextRenewal(), TTL);
        settle(0);

        assertThat(lock.remainingTime()).isEqualTo(TTL.minus(MARGIN));
    }

    @Test
    void lockIsLostWhenAllNodesBelongToAnotherCluster() {
        acquire(BILLING);
        node.belongTo(9, 1);
        other.belongTo(9, 1);
        muster.loop.advance(RENEWAL);

        node.nextRenewal().refuse(Reason.REASON_NOT_FOUND);
        awaitCallAt(other);
        other.nextRenewal().refuse(Reason.REASON_NOT_FOUND);

        done(lost);
    }

    @Test
    void lockIsLostWhenAnotherCallMeetsASuccessor() {
        HeldLock lock = acquire(BILLING);
        node.belongTo(2, 2);

        var next = muster.client.lockAsync(BILLING);
        node.grant(node.nextAcquire(), TTL);

        assertThat(done(next).isHeld()).isTrue();
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void grantOfAReplacedClusterIsGivenBack() {
        node.belongTo(1, 1);
        acquire(BILLING);
        meetSuccessor();
        var attempt = muster.client.lockAsync(BILLING);

        node.grant(node.nextAcquire(), TTL);
        assertThat(node.release().getHandle()).isEqualTo(ScriptedNode.HANDLE);
        awaitCallAt(other);

        assertThat(attempt).isNotDone();
        other.grant(other.nextAcquire(), TTL);
        assertThat(done(attempt).isHeld()).isTrue();
    }

    @Test
    void failureNamesTheReplacedClusterAndNotADeadEndpoint() {
        acquire(BILLING);
        meetSuccessor();
        other.fake.kill();
        var attempt = muster.client.lockAsync(BILLING);
        node.grant(node.nextAcquire(), TTL);
        node.release();

        until(() -> {
            muster.loop.skip(Duration.ofMillis(500));
            muster.loop.advance(Duration.ZERO);
            return attempt.isDone();
        });

        MusterException failure = failure(attempt);
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
        assertThat(failure).hasMessageContaining(node.fake.address() + " belongs to a cluster that was replaced");
        assertThat(node.acquires).as("requests after the first answer").isEmpty();
    }
}
