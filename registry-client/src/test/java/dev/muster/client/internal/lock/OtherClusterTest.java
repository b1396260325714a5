// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Locks while a node belongs to a cluster that was replaced, to a successor, or to another installation. */
final class OtherClusterTest extends LockFixture {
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
        var next = other.nextAcquire();

        assertThat(attempt).isNotDone();
        other.grant(next, TTL);
        assertThat(done(attempt).isHeld()).isTrue();
    }

    @Test
    void failureNamesTheReplacedClusterAndNotTheLastNodeThatFailed() {
        acquire(BILLING);
        meetSuccessor();
        var attempt = muster.client.lockAsync(BILLING);
        node.grant(node.nextAcquire(), TTL);
        node.release();
        var last = other.nextAcquire();
        settle(1);
        // The next request to the replaced cluster is still under way at the deadline.
        node.fake.status = request -> {
            attempt.handle((lock, failure) -> true).join();
            return StatusResponse.getDefaultInstance();
        };
        last.refuse(Reason.REASON_UNAVAILABLE);
        until(() -> muster.calls.unanswered(node.fake.address()) == 1
                && muster.calls.unanswered(other.fake.address()) == 0);

        muster.loop.skip(Duration.ofMinutes(1));
        muster.loop.advance(Duration.ZERO);

        MusterException failure = failure(attempt);
        assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
        assertThat(failure).hasMessageContaining(node.fake.address() + " belongs to a cluster that was replaced");
    }
}
