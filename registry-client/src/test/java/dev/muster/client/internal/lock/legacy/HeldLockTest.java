// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.legacy.LockNode.Call;
import dev.muster.client.internal.lock.legacy.LockNode.Gate;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How long a client counts a lock as held. */
final class HeldLockTest extends LockFixture {
    private final HeldLock lock;

    HeldLockTest() {
        super(1);
        lock = acquire(BILLING);
    }

    @Test
    void lockIsLostBeforeTheRegistryFreesIt() {
        assertThat(lock.token())
                .isEqualTo((1L << 48) + registry.holder().orElseThrow().getIncarnation());

        muster.loop.skip(TTL.multipliedBy(2).dividedBy(3).minusMillis(1));
        assertThat(lock.remainingTime()).isEqualTo(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isTrue();
        muster.loop.skip(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();

        muster.loop.advance(Duration.ofMillis(1));
        done(lost);
        lock.close();
        settle();
        assertThat(registry.holder())
                .as("the holder ends its work in the last third of the ttl")
                .isPresent();
    }

    @Test
    void keptLockMovesToALeaseThatEndsInTimeAndIsNotRenewed() {
        long incarnation = registry.holder().orElseThrow().getIncarnation();

        lock.keepFor(Duration.ofMinutes(10));
        settle();
        assertThat(registry.ttls()).containsExactly(600_600);
        assertThat(registry.holder().orElseThrow().getIncarnation()).isEqualTo(incarnation);

        jump(Duration.ofMinutes(10).minusMillis(1));
        assertThat(lock.isHeld()).isTrue();
        jump(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();
        done(lost);
        assertThat(registry.ttls()).isEmpty();
        assertThat(node.received).doesNotContain(Call.KEEP_ALIVE);
    }

    @Test
    void lockIsKeptForLongerThanALeaseLasts() {
        lock.keepFor(Duration.ofMinutes(80));
        settle();
        assertThat(registry.ttls()).containsExactly(3_600_000);

        jump(Duration.ofMinutes(30));
        assertThat(registry.ttls()).containsExactly(3_003_000);

        muster.loop.skip(Duration.ofMinutes(50).minusMillis(1));
        assertThat(lock.isHeld()).isTrue();
        muster.loop.skip(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void failedChangeOfTheLeaseLeavesTheShorterTime() {
        node.before = call -> {
            if (call == Call.REGISTER) {
                throw FakeRegistry.refusal(Reason.REASON_LIMIT);
            }
        };

        assertThat(failure(lock.keepForAsync(Duration.ofMinutes(10))).reason()).isEqualTo(MusterException.Reason.LIMIT);

        muster.loop.skip(TTL.multipliedBy(2).dividedBy(3));
        assertThat(lock.isHeld()).isFalse();
        assertThat(failure(lock.keepForAsync(Duration.ofMinutes(10))).reason())
                .isEqualTo(MusterException.Reason.LEASE_UNKNOWN);
    }

    @Test
    void shorterTimeAppliesBeforeTheRegistryHasAnswered() {
        Gate answer = node.delayAnswer(Call.REGISTER);
        CompletableFuture<?> kept = lock.keepForAsync(Duration.ofSeconds(1));
        answer.awaitCall();

        muster.loop.skip(Duration.ofSeconds(1));
        assertThat(lock.isHeld()).isFalse();

        answer.open();
        done(kept);
        done(lost);
    }

    @Test
    void lockOfAnotherProcessCannotBeKept() {
        registry.giveToAnotherProcess();

        assertThat(failure(lock.keepForAsync(Duration.ofMinutes(10))).reason())
                .isEqualTo(MusterException.Reason.LEASE_UNKNOWN);
        assertThat(lock.isHeld()).isFalse();
        done(lost);
    }

    /** Runs the timers that are due then once each: many of them repeat. */
    private void jump(Duration time) {
        muster.loop.skip(time.minusNanos(1));
        pass(Duration.ofNanos(1), 1);
    }
}
