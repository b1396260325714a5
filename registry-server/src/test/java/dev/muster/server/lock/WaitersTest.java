// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.internal.v1.Command;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ListLocksResponse;
import dev.muster.v1.Lock;
import dev.muster.v1.Reason;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.Result;
import dev.muster.v1.RevokeLeaseRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Who gets the lock next. */
final class WaitersTest extends LockFixture {
    @Test
    void waitersGetTheLockInTheOrderOfTheirArrivalWithRisingTokens() {
        AcquireLockResponse holder = hold("first");
        List<CompletableFuture<AcquireLockResponse>> waiters = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            waiters.add(acquire("waiter-" + i));
        }

        for (CompletableFuture<AcquireLockResponse> next : waiters) {
            assertThat(next).isNotDone();
            assertThat(done(release(holder)).getHeld()).isTrue();
            assertThat(done(next).getToken()).isGreaterThan(holder.getToken());
            holder = next.join();
        }
    }

    @Test
    void grantIsSubmittedTogetherWithTheRelease() {
        AcquireLockResponse ann = hold("ann");
        var _ = acquire("bob");
        replica.submitted().clear();
        replica.answerNextSubmit(new CompletableFuture<>());

        assertThat(release(ann)).isNotDone();

        assertThat(replica.submitted())
                .extracting(Command::getOpCase)
                .containsExactly(Command.OpCase.RELEASE_LOCK, Command.OpCase.ACQUIRE_LOCK);
    }

    @Test
    void cancelledWaiterIsSkipped() {
        AcquireLockResponse ann = hold("ann");
        acquire("bob").cancel(false);
        var cy = acquire("cy");
        long revision = real.state().revision();

        done(release(ann));

        assertThat(cy).isCompleted();
        assertThat(real.state().revision()).isEqualTo(revision + 2);
    }

    @Test
    void lockIsPassedOnIfItsWaiterCancelsDuringTheGrant() {
        CompletableFuture<Result> grant = new CompletableFuture<>();
        replica.answerNextSubmit(grant);
        var ann = acquire("ann");
        var bob = acquire("bob");

        ann.cancel(false);
        grant.complete(real.submit(replica.submitted().get(0)).join());
        loop.run();

        assertThat(bob).isCompleted();
    }

    @Test
    void silentWaiterCostsOneTtl() {
        AcquireLockResponse ann = hold("ann");
        var silent = acquire("silent");
        var cy = acquire("cy");
        done(release(ann));
        assertThat(silent).isCompleted();

        pass(TTL - 1);
        assertThat(cy).isNotDone();
        pass(101);
        assertThat(cy).isCompleted();
    }

    @Test
    void refusalNamesTheHolderAndComesWhenTheWaitIsOver() {
        hold("ann");

        assertThat(refusal(acquire(request("bob").setWaitMillis(0))).getMessage())
                .contains("held by ann");
        var cy = acquire(request("cy").setWaitMillis(30));
        pass(29);
        assertThat(cy).isNotDone();
        pass(1);
        assertThat(refusal(cy).getReason()).isEqualTo(Reason.REASON_CONFLICT);
    }

    @Test
    void deposedLeaderDoesNotSayThatTheLockIsHeld() {
        hold("ann");
        replica.holdBarriers();
        var bob = acquire(request("bob").setWaitMillis(0));

        newTerm();
        replica.releaseBarriers();
        loop.run();

        assertThat(refusal(bob).getReason()).isEqualTo(Reason.REASON_NOT_LEADER);
    }

    @Test
    void placeIsKeptBetweenCalls() {
        AcquireLockResponse ann = hold("ann");
        var first = acquire(request("bob").setWaitMillis(1_000).setKeepPlace(true));
        var cy = acquire("cy");
        pass(1_100);
        assertThat(refusal(first).getReason()).isEqualTo(Reason.REASON_CONFLICT);

        done(release(ann));
        pass(500);

        assertThat(done(acquire("bob")).getValidMillis()).isEqualTo(TTL - TTL / 1_000);
        assertThat(cy).isNotDone();
    }

    @Test
    void contenderThatDoesNotComeBackCostsASecondAndNotItsTtl() {
        AcquireLockResponse ann = hold("ann");
        refusal(acquire(request("bob").setWaitMillis(0).setKeepPlace(true)));
        var cy = acquire("cy");

        done(release(ann));
        pass(1_100);

        assertThat(cy).isCompleted();
    }

    @Test
    void placeIsLostWithoutAFurtherCallOrByARelease() {
        AcquireLockResponse ann = hold("ann");
        refusal(acquire(request("bob").setWaitMillis(0).setKeepPlace(true)));
        pass(1_000);
        refusal(acquire(request("cy").setWaitMillis(0).setKeepPlace(true)));
        var dee = acquire("dee");

        assertThat(done(release(ReleaseLockRequest.newBuilder().setContender(contender("cy"))))
                        .getHeld())
                .isFalse();
        done(release(ann));

        assertThat(dee).isCompleted();
    }

    @Test
    void repeatedRequestGetsTheSameLockAndOneWithoutAContenderDoesNot() {
        AcquireLockResponse ann = hold("ann");
        newTerm();

        assertThat(done(acquire("ann")).getHandle()).isEqualTo(ann.getHandle());
        done(release(ann));
        done(acquire(request("bob").clearContender()));
        assertThat(acquire(request("bob").clearContender())).isNotDone();
    }

    @Test
    void contenderOfAnotherPrincipalIsAnotherOne() {
        done(run(table.acquire(
                request("ann").build(), CALLER.toBuilder().setIdentity("ann").build())));

        assertThat(acquire("ann")).isNotDone();
    }

    @Test
    void waitersAreSentToTheNextLeader() {
        hold("ann");
        var bob = acquire("bob");

        done(run(real.loseLeadership("node-2", "10.0.0.2:7440")));

        assertThat(refusal(bob).getLeader()).isEqualTo("10.0.0.2:7440");
    }

    @Test
    void waiterFollowsAHolderThatHasRegisteredAtOnce() {
        long lease = Replicas.granted(real, TTL);
        assertThat(register(lease).hasError()).isFalse();
        var ann = acquire("ann");
        assertThat(ann).isNotDone();

        revokeLease(lease);

        assertThat(ann).isCompleted();
    }

    @Test
    void listHasWaitersTimesAndLocksThatWereTakenAwayInPages() {
        hold("ann");
        var _ = acquire("bob");
        done(acquire(request("cy").setName("other")));
        done(acquire(request("dee").setName("secret")));
        revoke(false);
        pass(1_000);

        ListLocksResponse first = list(ListLocksRequest.newBuilder().setLimit(1));
        ListLocksResponse second =
                list(ListLocksRequest.newBuilder().setLimit(1).setAfter(first.getNext()));

        Lock jobs = first.getLocks(0);
        assertThat(List.of(jobs.getOwner(), jobs.getRevoked(), jobs.getWaiters(), jobs.getRemainingMillis()))
                .containsExactly("ann", true, 1, TTL - 1_000);
        assertThat(second.getLocksList()).extracting(Lock::getName).containsExactly("other");
        assertThat(second.getNext()).isEmpty();
    }

    /** The table would replace an idle queue, and two queues would decide about one lock. */
    @Test
    void queueIsNotIdleWhileOneOfItsTimersIsPending() {
        TermCommandSubmitter log = new TermCommandSubmitter(
                replica, loop, () -> 0, replica.leadership().term());
        LockQueue queue = new LockQueue(JOBS, log, loop, (attentive, wanted) -> {});
        queue.acquire(new LockCall<>(
                request("ann").setWaitMillis(500).build(), CALLER, loop.nanos(), new CompletableFuture<>()));
        loop.run();
        queue.release(new LockCall<>(
                ReleaseLockRequest.newBuilder()
                        .setName(JOBS)
                        .setContender(contender("ann"))
                        .build(),
                CALLER,
                loop.nanos(),
                new CompletableFuture<>()));

        pass(499);
        assertThat(holder()).isEmpty();
        assertThat(queue.isIdle()).isFalse();
        pass(1);
        assertThat(queue.isIdle()).isTrue();
    }

    @Test
    void waitingCallsAreBounded() {
        var request = request("ann").build();
        for (int i = 0; i < LockTable.MAX_WAITING_CALLS - 1; i++) {
            var _ = table.acquire(request, CALLER);
        }
        var last = table.acquire(request, CALLER);

        assertThatThrownBy(() -> table.acquire(request, CALLER).isDone()).hasMessageContaining("LIMIT");
        last.cancel(false);
        assertThat(table.acquire(request, CALLER)).isNotDone();
    }

    private ListLocksResponse list(ListLocksRequest.Builder request) {
        return done(run(table.list(request.build(), name -> !name.equals("secret"))));
    }

    private void revokeLease(long lease) {
        Replicas.done(
                real,
                Command.newBuilder()
                        .setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(lease)));
        loop.run();
    }
}
