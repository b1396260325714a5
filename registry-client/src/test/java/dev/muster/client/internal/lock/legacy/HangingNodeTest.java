// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.legacy.LockNode.Call;
import dev.muster.client.internal.lock.legacy.LockNode.Gate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Locks with the shortest recommended ttl and a long request timeout, while one node of three does not answer. */
final class HangingNodeTest extends LockFixture {
    private static final LockRequest SHORT = BILLING.ttl(Duration.ofSeconds(5));
    private static final Duration SECOND = Duration.ofSeconds(1);

    HangingNodeTest() {
        super(3);
    }

    @Test
    void lockSurvivesAHangingFollower() {
        HeldLock lock = acquire(SHORT);

        node.hang();
        pass(Duration.ofSeconds(5), 25, node);

        assertThat(lock.isHeld()).isTrue();
    }

    /** The worst case: the election begins with a renewal, and no call that a follower has forwarded is answered. */
    @Test
    void lockSurvivesAHangingLeader() {
        HeldLock lock = acquire(SHORT);
        LockNode[] all = nodes.toArray(LockNode[]::new);
        nodes.forEach(LockNode::hang);
        pass(SHORT.ttl().dividedBy(6).plusSeconds(2), 1, all);
        until(() -> nodes.stream()
                .allMatch(
                        each -> each == node || each.received.size() == muster.calls.unanswered(each.fake.address())));

        nodes.get(1).work();
        nodes.get(2).work();
        muster.loop.advance(Duration.ofMillis(400));

        until(() -> lock.remainingTime().compareTo(Duration.ofSeconds(2)) > 0);
        assertThat(lost).isNotDone();
    }

    @Test
    void slowAnswerRenewsTheLockAlthoughOtherNodesWereAsked() {
        HeldLock lock = acquire(SHORT);
        Gate answer = node.delayAnswer(Call.KEEP_ALIVE);
        nodes.get(1).hang();
        nodes.get(2).hang();
        muster.loop.advance(SHORT.ttl().dividedBy(6));
        answer.awaitCall();
        node.hang();
        muster.loop.advance(SECOND);
        Duration before = lock.remainingTime();

        answer.open();

        until(() -> lock.remainingTime().equals(before.plus(SHORT.ttl().dividedBy(6))));
    }

    @Test
    void lockIsKeptAndReleasedAtAnotherNode() {
        HeldLock lock = acquire(SHORT);
        node.hang();

        CompletableFuture<?> kept = lock.keepForAsync(Duration.ofMinutes(10));
        pass(SECOND, 5, node);
        assertThat(kept).isCompleted();
        assertThat(lock.remainingTime()).isGreaterThan(Duration.ofMinutes(9));

        nodes.get(1).hang();
        CompletableFuture<?> released = lock.closeAsync();
        pass(SECOND.multipliedBy(2), 10, node, nodes.get(1));
        assertThat(released).isCompleted();
        assertThat(registry.holder()).isEmpty();
    }

    @Test
    void registrationWithoutAnAnswerIsFoundAtAnotherNode() {
        Gate answer = node.delayAnswer(Call.REGISTER);
        CompletableFuture<MusterLock> acquired = muster.client.lockAsync(SHORT);
        showHolders();
        answer.awaitCall();

        pass(SECOND, 5, node);

        assertThat(acquired).isCompleted();
        assertThat(done(acquired).token())
                .isEqualTo((1L << 48) + registry.holder().orElseThrow().getIncarnation());
    }

    /** The copy would move the lock back to a lease that the next change revokes. */
    @Test
    void nextChangeOfTheLeaseWaitsForADelayedCopyOfTheLastOne() {
        HeldLock lock = acquire(BILLING);
        Gate copy = node.delayRequest(Call.REGISTER);
        CompletableFuture<?> first = lock.keepForAsync(Duration.ofMinutes(1));
        copy.awaitCall();
        pass(SECOND, 5, node);
        assertThat(first).isCompleted();

        CompletableFuture<?> second = lock.keepForAsync(Duration.ofMinutes(10));
        settle(node);
        assertThat(second).isNotDone();

        copy.open();
        done(second);
        assertThat(registry.ttls()).containsExactly(600_600);
        assertThat(registry.holder()).isPresent();
    }
}
