// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.LockInstanceNames;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** For how long a holder has the lock. */
final class HoldersTest extends LockFixture {
    @Test
    void validTimeCountsFromTheRequestAndIsNeverTooLong() {
        AcquireLockResponse ann = hold("ann");
        var bob = acquire("bob");
        var cy = acquire("cy");
        pass(4_000);
        done(release(ann));

        int valid = done(bob).getValidMillis();
        assertThat(valid).isBetween(13_900, 14_000);
        pass(valid - 4_000);
        assertThat(cy).isNotDone();
    }

    @Test
    void timerOfTheQueuesStopsWithTheLastLockAndStartsForTheNextOne() {
        done(release(hold("a")));
        pass(TTL);
        assertThat(loop.waitingTasks()).as("only the sweep").isOne();

        hold("b");
        pass(TTL + 200);
        assertThat(holder()).isEmpty();
    }

    @Test
    void renewedLockStaysAndOneThatHasExpiredIsNotRenewed() {
        AcquireLockResponse ann = hold("ann");
        for (int i = 0; i < 3; i++) {
            pass(TTL - 1);
            assertThat(done(renew(ann)).getValidMillis()).isBetween(TTL - 100, TTL);
        }
        pass(TTL + 100);

        assertThat(holder()).isEmpty();
        assertThat(refusal(renew(ann)).getReason()).isEqualTo(Reason.REASON_NOT_FOUND);
    }

    @Test
    void renewalIsAnsweredOnlyAfterAMajorityHasConfirmedTheTerm() {
        AcquireLockResponse ann = hold("ann");
        replica.holdBarriers();
        var renewal = renew(ann);
        assertThat(renewal).isNotDone();

        newTerm();
        replica.releaseBarriers();
        loop.run();

        assertThat(refusal(renewal).getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
    }

    @Test
    void renewalWaitsForAnExpiryWhoseOutcomeIsUnknown() {
        AcquireLockResponse ann = hold("ann");
        replica.submitted().clear();
        replica.answerNextSubmit(
                CompletableFuture.failedFuture(ReplicaException.of(Reason.REASON_UNKNOWN_OUTCOME, "no answer")));
        CompletableFuture<Result> barrier = new CompletableFuture<>();
        replica.answerNextSubmit(barrier);
        pass(TTL + 50);
        var renewal = renew(ann);
        pass(1_000);
        assertThat(renewal).isNotDone();

        done(real.submit(replica.submitted().get(0)));
        barrier.complete(Result.getDefaultInstance());
        loop.run();

        assertThat(refusal(renewal).getReason()).isEqualTo(Reason.REASON_NOT_FOUND);
    }

    @Test
    void newLeaderGivesTheFullTtlAndEndsTheLockAfterIt() {
        hold("ann");
        pass(TTL - 500);
        newTerm();

        pass(TTL - 1);
        assertThat(holder()).isEqualTo("ann");
        pass(101);
        assertThat(holder()).isEmpty();
    }

    @Test
    void keptLockEndsInTimeDespiteRenewalsAndNewLeaders() {
        AcquireLockResponse ann = hold("ann");
        assertThat(done(keep(ann, 20_000, 0)).getValidMillis()).isBetween(19_900, 20_000);

        pass(7_500);
        newTerm();
        pass(7_500);
        newTerm();
        assertThat(done(renew(ann)).getValidMillis()).isBetween(4_900, 7_000);
        pass(4_999);
        assertThat(holder()).isEqualTo("ann");
        pass(2_200);
        assertThat(holder()).isEmpty();
    }

    @Test
    void delayedRequestDoesNotShortenAKeptLock() {
        AcquireLockResponse ann = hold("ann");
        done(keep(ann, 60_000, 2));

        assertThat(done(keep(ann, 1_000, 1)).getValidMillis()).isGreaterThan(59_000);
        pass(59_000);
        assertThat(holder()).isEqualTo("ann");
    }

    @Test
    void singleTryGetsALockWhoseTimeIsJustOver() {
        done(keep(hold("ann"), 2, 0));
        pass(2);

        assertThat(acquire(request("bob").setWaitMillis(0))).isCompleted();
    }

    @Test
    void lockThatWasTakenAwayWaitsForTheTimeOfItsHolder() {
        AcquireLockResponse ann = hold("ann");
        var bob = acquire("bob");
        pass(3_000);

        assertThat(revoke(false).getDelayMillis()).isEqualTo(TTL - 3_000);
        assertThat(refusal(renew(ann)).getMessage()).contains("taken away");
        assertThat(refusal(acquire(request("ann").setWaitMillis(0))).getMessage())
                .contains("taken away from ann");
        pass(TTL - 3_001);
        assertThat(bob).isNotDone();
        pass(101);
        assertThat(bob).isCompleted();
    }

    @Test
    void holderOrOperatorEndsTheWait() {
        AcquireLockResponse ann = hold("ann");
        var bob = acquire("bob");
        var cy = acquire("cy");

        revoke(false);
        assertThat(done(release(ann)).getHeld()).isFalse();
        assertThat(bob).isCompleted();
        assertThat(revoke(true).getDelayMillis()).isZero();
        assertThat(cy).isCompleted();
    }

    @Test
    void deregisteredLockThatWasRegisteredIsFreeAfterItsTtlAlthoughNobodyAsks() {
        assertThat(register(Replicas.granted(real, TTL)).hasError()).isFalse();
        Replicas.done(
                real,
                Command.newBuilder()
                        .setDeregister(DeregisterRequest.newBuilder()
                                .setKey(LockInstanceNames.key(JOBS).toProto())));
        long lease = Replicas.granted(real, TTL);

        pass(TTL - 1);
        assertThat(register(lease).getError().getReason()).isEqualTo(Reason.REASON_CONFLICT);
        pass(1_200);
        assertThat(register(lease).hasError()).isFalse();
    }
}
