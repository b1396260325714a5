// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How long a client counts a lock as held. */
final class HeldLockTest extends LockFixture {
    private final HeldLock lock = acquire(BILLING);

    @Test
    void lockIsLostBeforeTheRegistryFreesItAndIsReleasedAfterTheMargin() {
        muster.loop.skip(TTL.minus(MARGIN).minusMillis(1));
        assertThat(lock.remainingTime()).isEqualTo(Duration.ofMillis(1));
        muster.loop.skip(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();

        muster.loop.advance(Duration.ZERO);
        done(lost);
        done(lock.closeAsync());
        muster.loop.advance(MARGIN.minusMillis(1));
        assertThat(openCalls()).as("releases while the holder may work").isZero();
        muster.loop.advance(Duration.ofMillis(1));
        assertThat(node.release().getHandle()).isEqualTo(ScriptedNode.HANDLE);
    }

    @Test
    void lockSurvivesAHangingNode() {
        muster.loop.advance(RENEWAL);
        node.nextRenewal();

        muster.loop.advance(PATIENCE);
        other.confirm(other.nextRenewal(), TTL);

        until(() -> lock.remainingTime().compareTo(TTL.minus(MARGIN).minus(PATIENCE)) >= 0);
    }

    @Test
    void keptLockEndsInTime() {
        keep(Duration.ofMinutes(10));

        muster.loop.skip(Duration.ofMinutes(10).minusMillis(1));
        assertThat(lock.isHeld()).isTrue();
        muster.loop.skip(Duration.ofMillis(1));
        assertThat(lock.isHeld()).isFalse();

        muster.loop.advance(Duration.ZERO);
        done(lost);
        assertThat(node.release().getHandle()).isEqualTo(ScriptedNode.HANDLE);
    }

    @Test
    void lockIsKeptForLongerThanTheRegistryKeepsItAtOnce() {
        keep(Duration.ofMinutes(80));
        assertThat(lock.remainingTime()).isEqualTo(HOUR);

        muster.loop.skip(Duration.ofMinutes(30));
        muster.loop.advance(Duration.ZERO);
        // One call is the regular confirmation.
        confirmAsAsked();
        confirmAsAsked();
        settle(0);

        assertThat(lock.remainingTime()).isEqualTo(Duration.ofMinutes(50));
    }

    @Test
    void refusedChangeOfTheEndLeavesTheShorterTime() {
        CompletableFuture<?> kept = lock.keepForAsync(Duration.ofMinutes(10));
        node.nextRenewal().refuse(Reason.REASON_LIMIT);
        assertThat(failure(kept).reason()).isEqualTo(MusterException.Reason.LIMIT);

        muster.loop.skip(TTL.minus(MARGIN));

        assertThat(lock.isHeld()).isFalse();
        assertThat(failure(lock.keepForAsync(Duration.ofMinutes(10))).reason())
                .isEqualTo(MusterException.Reason.LEASE_UNKNOWN);
    }

    @Test
    void shorterTimeAppliesBeforeTheRegistryHasAnswered() {
        CompletableFuture<?> kept = lock.keepForAsync(Duration.ofSeconds(1));
        var call = node.nextRenewal();

        muster.loop.skip(Duration.ofSeconds(1));
        assertThat(lock.isHeld()).isFalse();

        node.confirm(call, Duration.ofSeconds(1));
        node.release();
        done(kept);
        done(lost);
    }

    @Test
    void lockOfAnotherProcessCannotBeKept() {
        CompletableFuture<?> kept = lock.keepForAsync(Duration.ofMinutes(10));

        node.nextRenewal().refuse(Reason.REASON_NOT_FOUND);

        assertThat(failure(kept).reason()).isEqualTo(MusterException.Reason.LEASE_UNKNOWN);
        assertThat(lock.isHeld()).isFalse();
        done(lost);
    }

    @Test
    void closedClientFinishesARelease() {
        var unused = lock.closeAsync();
        until(() -> !node.releases.isEmpty());

        CompletableFuture<Void> closed = closeClient();
        settle(1);
        assertThat(closed).isNotDone();

        node.release();
        done(closed);
    }

    private void keep(Duration time) {
        CompletableFuture<?> kept = lock.keepForAsync(time);
        confirmAsAsked();
        done(kept);
    }

    private void confirmAsAsked() {
        var call = node.nextRenewal();
        node.confirm(call, Duration.ofMillis(call.request().getKeepMillis()));
    }
}
