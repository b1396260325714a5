// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.lock.hold.HeldLock;
import dev.muster.client.internal.lock.legacy.LockNode.Call;
import dev.muster.client.internal.lock.legacy.LockNode.Gate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A step that ends after its caller has given up leaves no lock behind. */
final class AbandonedCallTest extends LockFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    AbandonedCallTest() {
        super(1);
    }

    @Test
    void closedLockIsNotRegisteredAgain() {
        HeldLock lock = acquire(BILLING);
        Gate grant = node.delayAnswer(Call.GRANT);
        CompletableFuture<?> kept = lock.keepForAsync(HOUR);
        grant.awaitCall();

        lock.close();
        grant.open();
        settle();

        assertThat(registry.holder()).isEmpty();
        assertThat(failure(kept).reason()).isEqualTo(MusterException.Reason.LEASE_UNKNOWN);
    }

    @Test
    void lockThatWasTakenAwayIsNotRegisteredAgain() {
        HeldLock lock = acquire(BILLING);
        Gate request = node.delayRequest(Call.REGISTER);
        CompletableFuture<?> kept = lock.keepForAsync(HOUR);
        request.awaitCall();

        registry.takeAway();
        request.open();
        settle();

        assertThat(registry.holder()).isEmpty();
        assertThat(failure(kept).reason()).isEqualTo(MusterException.Reason.LEASE_UNKNOWN);
    }

    @Test
    void cancelledAttemptReleasesWhatItHasRegistered() {
        Gate answer = node.delayAnswer(Call.REGISTER);
        CompletableFuture<MusterLock> attempt = muster.client.lockAsync(BILLING);
        showHolders();
        answer.awaitCall();

        attempt.cancel(false);

        until(() -> registry.holder().isEmpty());
    }

    @Test
    void closedClientReleasesWhatAnAttemptHasRegistered() {
        Gate answer = node.delayAnswer(Call.REGISTER);
        CompletableFuture<MusterLock> attempt = muster.client.lockAsync(BILLING);
        showHolders();
        answer.awaitCall();

        muster.client.close();

        assertThat(registry.holder()).isEmpty();
        assertThat(failure(attempt)).hasMessageContaining("closed");
    }

    @Test
    void closedClientFinishesARelease() {
        HeldLock lock = acquire(BILLING);
        lock.keepFor(HOUR);
        settle();
        Gate request = node.delayRequest(Call.REVOKE);
        var unused = lock.closeAsync();
        request.awaitCall();

        assertThatClosingWaitsFor(request);

        assertThat(registry.holder()).isEmpty();
    }

    @Test
    void closedClientFinishesAChangeOfTheLease() {
        HeldLock lock = acquire(BILLING);
        Gate grant = node.delayAnswer(Call.GRANT);
        lock.keepForAsync(Duration.ofMinutes(10)).cancel(false);
        grant.awaitCall();

        assertThatClosingWaitsFor(grant);

        assertThat(registry.ttls()).containsExactly(600_600);
    }

    private void assertThatClosingWaitsFor(Gate gate) {
        // On the event loop, close() does not block.
        muster.loop.run(muster.client::close);
        settle(node);
        assertThat(muster.calls.unanswered(node.fake.address())).isOne();
        gate.open();
        settle();
    }

    @Test
    void releaseIsRepeatedAfterAnOutage() {
        HeldLock lock = acquire(BILLING);
        lock.keepFor(HOUR);
        settle();
        node.hang();
        CompletableFuture<Void> released = lock.closeAsync();
        pass(Duration.ofSeconds(20), 1, node);
        assertThat(released).isDone();

        node.work();
        muster.loop.advance(Duration.ofSeconds(2));

        until(() -> registry.holder().isEmpty());
    }

    @Test
    void lostLockDoesNotStayUnderALongLease() {
        HeldLock lock = acquire(BILLING);
        Gate answer = node.delayAnswer(Call.REGISTER);
        var unused = lock.keepForAsync(HOUR);
        answer.awaitCall();
        muster.loop.skip(TTL.multipliedBy(2).dividedBy(3));
        pass(Duration.ofMillis(1), 1, node);
        done(lost);

        muster.loop.advance(TTL.dividedBy(3));

        until(() -> registry.holder().isEmpty());
    }
}
