// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static dev.muster.client.internal.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a client waits in the queue of a lock, and leaves it. */
final class QueuedAttemptTest extends LockFixture {
    private static final Duration ROUND = TTL.dividedBy(3);

    /** Lets the wait of the next call pass, and refuses it. */
    private AcquireLockRequest endRound() {
        var call = node.nextAcquire();
        muster.loop.advance(Duration.ofMillis(call.request().getWaitMillis()));
        call.refuse(Reason.REASON_CONFLICT);
        return call.request();
    }

    @Test
    void freeLockTakesOneCallAndItsReleaseOneAtTheLeader() {
        node.leader = other.fake.address();
        node.fake.status = request -> {
            throw new AssertionError("a further call");
        };
        HeldLock lock = acquire(BILLING);
        assertThat(lock.token()).isEqualTo(ScriptedNode.TOKEN);

        CompletableFuture<Void> closed = lock.closeAsync();

        assertThat(other.release().getHandle()).isEqualTo(ScriptedNode.HANDLE);
        done(closed);
        settle(0);
    }

    @Test
    void waitIsDividedIntoCallsThatKeepThePlaceExceptForTheLast() {
        var attempt = muster.client.lockAsync(BILLING.maxWait(Duration.ofSeconds(5)));

        List<AcquireLockRequest> calls = List.of(endRound(), endRound(), endRound());

        assertThat(failure(attempt).reason()).isEqualTo(MusterException.Reason.CONFLICT);
        assertThat(calls).extracting(AcquireLockRequest::getWaitMillis).containsExactly(250, 4_000, 750);
        assertThat(calls).extracting(AcquireLockRequest::getKeepPlace).containsExactly(true, true, false);
        assertThat(calls)
                .extracting(AcquireLockRequest::getContender)
                .containsOnly(calls.get(0).getContender());
        settle(0);
    }

    @Test
    void waitContinuesAtAnotherNodeWhenOneHangs() {
        var attempt = muster.client.lockAsync(BILLING.maxWait(HOUR));
        String contender = endRound().getContender();
        node.nextAcquire();
        muster.loop.advance(ROUND);
        settle(1);

        muster.loop.advance(PATIENCE);
        var repeated = other.nextAcquire();
        other.grant(repeated, TTL);

        assertThat(repeated.request().getContender()).isEqualTo(contender);
        var unused = ((HeldLock) done(attempt)).closeAsync();
        assertThat(other.release().getContender())
                .as("the call at the hanging node must not acquire the lock again")
                .isEqualTo(contender);
    }

    @Test
    void timeOfAGrantCountsFromTheSendingOfItsCall() {
        var attempt = muster.client.lockAsync(BILLING.maxWait(HOUR));
        endRound();
        var call = node.nextAcquire();
        muster.loop.advance(Duration.ofSeconds(3));

        node.grant(call, TTL.plusSeconds(2));

        assertThat(done(attempt).remainingTime()).isEqualTo(TTL.minusSeconds(1).minus(MARGIN));
    }

    @Test
    void grantThatArrivesTooLateIsRequestedAgain() {
        var attempt = muster.client.lockAsync(BILLING);
        var late = node.nextAcquire();
        muster.loop.skip(TTL.minus(MARGIN));

        node.grant(late, TTL);
        until(() -> {
            muster.loop.advance(Duration.ZERO);
            return !node.acquires.isEmpty() || attempt.isDone();
        });

        assertThat(attempt).isNotDone();
        node.grant(node.nextAcquire(), TTL);
        assertThat(done(attempt).remainingTime()).isEqualTo(TTL.minus(MARGIN));
    }

    @Test
    void cancelledAttemptEndsItsCallAndReleasesItsContender() {
        var attempt = muster.client.lockAsync(BILLING.maxWait(HOUR));
        var call = node.nextAcquire();

        attempt.cancel(false);

        done(call.cancelled());
        assertThat(node.release().getContender()).isEqualTo(call.request().getContender());
    }

    @Test
    void refusalAfterAnUnknownOutcomeReleasesTheContender() {
        var attempt = muster.client.lockAsync(BILLING);
        var unanswered = node.nextAcquire();
        muster.loop.advance(PATIENCE);

        other.nextAcquire().refuse(Reason.REASON_CONFLICT);

        assertThat(failure(attempt).reason()).isEqualTo(MusterException.Reason.CONFLICT);
        assertThat(other.release().getContender())
                .isEqualTo(unanswered.request().getContender());
    }

    @Test
    void waitsDoNotHoldUpOtherCalls() {
        HeldLock lock = acquire(BILLING);
        int waits = 160;
        List<CompletableFuture<MusterLock>> attempts = Stream.generate(
                        () -> muster.client.lockAsync(BILLING.maxWait(HOUR)))
                .limit(waits)
                .toList();
        until(() -> node.acquires.size() == waits);

        CompletableFuture<Void> closed = lock.closeAsync();

        node.release();
        done(closed);
        assertThat(node.acquires).noneMatch(call -> call.cancelled().isDone());
        assertThat(attempts).noneMatch(CompletableFuture::isDone);
    }
}
