// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Candidate;
import dev.muster.client.LockRequest;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How a client renews, keeps and loses a lock that the service has granted. */
final class GrantedHoldTest extends LockFixture {
    @Test
    void timeOfARenewalCountsFromItsSending() {
        HeldLock lock = acquire(BILLING);
        muster.loop.advance(RENEWAL);
        var renewal = node.nextRenewal();
        muster.loop.advance(Duration.ofMillis(100));

        node.confirm(renewal, TTL.minusMillis(12));
        settle(0);

        assertThat(lock.remainingTime()).isEqualTo(TTL.minusMillis(112).minus(MARGIN));
    }

    @Test
    void pauseAfterARenewalCountsFromItsSending() {
        acquire(BILLING);
        muster.loop.advance(RENEWAL);
        var renewal = node.nextRenewal();
        muster.loop.advance(Duration.ofMillis(100));
        node.confirm(renewal, TTL);
        settle(0);

        muster.loop.advance(RENEWAL.minusMillis(100));

        assertThat(node.nextRenewal().request().getHandle()).isEqualTo(ScriptedNode.HANDLE);
    }

    @Test
    void lockThatWasTakenAwayIsNoticedSoonAndReleasedWhenItIsClosed() {
        HeldLock lock = acquire(BILLING.ttl(HOUR));

        muster.loop.advance(GrantedHold.LONGEST_INTERVAL);
        node.nextRenewal().refuse(Reason.REASON_NOT_FOUND);

        done(lost);
        assertThat(lock.isHeld()).isFalse();
        settle(0);
        muster.loop.advance(Duration.ofMinutes(1));
        assertThat(openCalls()).as("releases while the holder may work").isZero();

        var unused = lock.closeAsync();
        assertThat(node.release().getHandle()).isEqualTo(ScriptedNode.HANDLE);
    }

    @Test
    void leadershipThatWasTakenAwayIsReleasedWhenTheWorkHasEnded() {
        CompletableFuture<Void> elected = new CompletableFuture<>();
        CompletableFuture<Void> workEnded = new CompletableFuture<>();
        muster.client.elect("billing", new Candidate() {
            @Override
            public void onElected(long token) {
                elected.complete(null);
            }

            @Override
            public void onLost() {
                lost.complete(null);
                workEnded.join();
            }
        });
        node.grant(node.nextAcquire(), LockRequest.DEFAULT_TTL);
        done(elected);
        muster.loop.advance(GrantedHold.LONGEST_INTERVAL);

        node.nextRenewal().refuse(Reason.REASON_NOT_FOUND);
        done(lost);
        settle(0);

        workEnded.complete(null);
        assertThat(node.release().getHandle()).isEqualTo(ScriptedNode.HANDLE);
    }

    @Test
    void laterEndCountsFromTheAnswerAndAnEarlierOneFromTheRequest() {
        HeldLock lock = acquire(BILLING);

        CompletableFuture<?> longer = lock.keepForAsync(Duration.ofMinutes(10));
        var first = node.nextRenewal();
        assertThat(lock.remainingTime()).isEqualTo(TTL.minus(MARGIN));
        int keep = first.request().getKeepMillis();
        node.confirm(first, Duration.ofMillis(keep - keep / 1_000 - 1));
        done(longer);
        assertThat(lock.remainingTime()).isEqualTo(Duration.ofMinutes(10));

        var unused = lock.keepForAsync(Duration.ofSeconds(1));
        var second = node.nextRenewal();
        assertThat(lock.remainingTime()).isEqualTo(Duration.ofSeconds(1));
        assertThat(first.request().getKeepSequence()).isOne();
        assertThat(second.request().getKeepSequence()).isEqualTo(2);
    }

    @Test
    void keptLockIsConfirmedWithoutANewEnd() {
        HeldLock lock = acquire(BILLING);
        CompletableFuture<?> kept = lock.keepForAsync(HOUR.multipliedBy(2));
        var call = node.nextRenewal();
        assertThat(call.request().getKeepMillis()).isEqualTo(HOUR.toMillis());
        node.confirm(call, HOUR);
        done(kept);

        muster.loop.advance(RENEWAL);
        var confirmation = node.nextRenewal();
        assertThat(confirmation.request().getKeepMillis()).isZero();
        confirmation.refuse(Reason.REASON_NOT_FOUND);

        done(lost);
    }
}
