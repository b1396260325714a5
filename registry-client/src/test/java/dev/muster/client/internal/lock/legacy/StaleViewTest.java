// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.legacy.LockNode.Call;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The view of a lock is a hint: a node that lags or is cut off shows a holder that is gone. */
final class StaleViewTest extends LockFixture {
    private static final Duration SECOND = Duration.ofSeconds(1);

    StaleViewTest() {
        super(2);
    }

    private CompletableFuture<MusterLock> waitForAnotherProcess(Duration maxWait) {
        registry.giveToAnotherProcess();
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING.maxWait(maxWait));
        showHolders("holder");
        awaitView();
        return acquired;
    }

    /** Frames are processed in order, so the list of the lock has arrived when that of a later view has. */
    private void awaitView(LockNode... silent) {
        var later = muster.client.view("orders");
        stream.snapshot(stream.subscription().getWatch(), FakeRegistry.FIRST_REVISION);
        done(later.ready());
        settle(silent);
    }

    @Test
    void singleTryAsksTheLeader() {
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING);
        showHolders("holder");

        assertThat(done(acquired).isHeld()).isTrue();
    }

    @Test
    void singleTryDoesNotWaitForTheViewOfAHangingNode() {
        node.hang();
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING);
        until(() -> !node.received.isEmpty());

        pass(SECOND, 5, node);

        assertThat(acquired).isCompleted();
    }

    @Test
    void waiterAsksTheLeaderWhenItsViewIsOld() {
        CompletableFuture<MusterLock> acquired = waitForAnotherProcess(Duration.ofMinutes(1));
        node.hang();
        registry.takeAway();

        pass(Duration.ofSeconds(7), 14, node);

        assertThat(acquired).isCompleted();
    }

    @Test
    void waiterWithACurrentViewAsksNobody() {
        CompletableFuture<MusterLock> acquired = waitForAnotherProcess(Duration.ofMinutes(1));
        node.received.clear();

        for (int frames = 0; frames < 3; frames++) {
            pass(Duration.ofSeconds(3), 1);
            stream.progress(FakeRegistry.FIRST_REVISION);
            awaitView();
        }

        assertThat(acquired).isNotDone();
        assertThat(node.received).isEmpty();
    }

    /** Otherwise all clients that have just begun to wait at a busy node would try at once. */
    @Test
    void slowTryGivesWayToTheView() {
        registry.giveToAnotherProcess();
        LockNode.Gate lookup = node.delayRequest(Call.LOOKUP);
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING.maxWait(Duration.ofMinutes(1)));
        lookup.awaitCall();
        showHolders("holder");
        awaitView(node);

        registry.takeAway();
        lookup.open();
        settle();

        assertThat(acquired).isNotDone();
        assertThat(node.received).containsExactly(Call.LOOKUP);
    }

    @Test
    void waitEndsWithTheAnswerOfTheLeader() {
        CompletableFuture<MusterLock> acquired = waitForAnotherProcess(SECOND);
        registry.takeAway();

        pass(SECOND, 1);

        assertThat(done(acquired).isHeld()).isTrue();
    }

    @Test
    void noAnswerIsNoConflict() {
        CompletableFuture<MusterLock> acquired = waitForAnotherProcess(SECOND);
        nodes.forEach(LockNode::hang);

        muster.loop.advance(Duration.ofSeconds(20));

        assertThat(failure(acquired).reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
    }

    /** A restored registry grants no lock for some time. */
    @Test
    void waiterOutlastsARefusalWithoutAHolder() {
        node.before = call -> {
            if (call == Call.REGISTER) {
                throw FakeRegistry.refusal(Reason.REASON_CONFLICT);
            }
        };
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(BILLING.maxWait(Duration.ofMinutes(1)));
        showHolders();
        awaitView();
        pass(SECOND.dividedBy(10), 2);
        assertThat(acquired).isNotDone();

        node.work();
        pass(SECOND, 2);

        assertThat(acquired).isCompleted();
    }

    @Test
    void holderOfAKeptLockAsksTheLeaderWhenItsViewIsOld() {
        HeldLock lock = acquire(BILLING);
        lock.keepFor(Duration.ofHours(1));
        registry.takeAway();

        pass(TTL.dividedBy(6), 1);

        assertThat(lock.isHeld()).isFalse();
    }
}
