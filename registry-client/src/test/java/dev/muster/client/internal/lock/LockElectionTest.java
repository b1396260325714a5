// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Candidate;
import dev.muster.client.Election;
import dev.muster.client.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a candidate is told, and when its lock is released. */
final class LockElectionTest extends LockFixture {
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> workEnded = new CompletableFuture<>();
    private volatile Runnable work = () -> {};

    @AfterEach
    void endWork() {
        workEnded.complete(null);
    }

    private Election elect() {
        Election election = muster.client.elect("billing", new Candidate() {
            @Override
            public void onElected(long token) {
                calls.add("elected");
                work.run();
            }

            @Override
            public void onLost() {
                calls.add("lost");
                workEnded.join();
            }
        });
        node.grant(node.nextAcquire(), LockRequest.DEFAULT_TTL);
        settle(0);
        return election;
    }

    private void awaitNextAttempt() {
        until(() -> {
            muster.loop.advance(openCalls() == 0 ? Duration.ofSeconds(1) : Duration.ZERO);
            return !node.acquires.isEmpty();
        });
    }

    private void awaitCalls(String... expected) {
        until(() -> calls.equals(List.of(expected)));
    }

    private void assertThatTheLossComesBeforeTheRelease() {
        until(() -> calls.contains("lost") || !node.releases.isEmpty());
        assertThat(calls).containsExactly("elected", "lost");
    }

    @Test
    void processLeadsOnlyWhenItsCandidateIsTold() {
        CompletableFuture<Void> threadsRun = muster.loop.delayWorkers();
        Election election = elect();
        assertThat(election.isLeader()).isFalse();

        threadsRun.complete(null);

        awaitCalls("elected");
        assertThat(election.isLeader()).isTrue();
    }

    @Test
    void candidateLearnsNothingOfALockThatIsLostBeforeItIsTold() {
        CompletableFuture<Void> threadsRun = muster.loop.delayWorkers();
        Election election = elect();
        takeAway();
        settle(0);

        threadsRun.complete(null);
        node.release();
        awaitNextAttempt();
        node.grant(node.nextAcquire(), LockRequest.DEFAULT_TTL);

        until(() -> election.isLeader() && calls.contains("elected"));
        assertThat(calls).containsExactly("elected");
    }

    @Test
    void leaderOfAClosedClientEndsItsWorkBeforeTheLockIsReleased() {
        Election election = elect();
        awaitCalls("elected");

        CompletableFuture<Void> closed = closeClient();

        assertThatTheLossComesBeforeTheRelease();
        assertThat(election.isLeader()).isFalse();
        renew(LockRequest.DEFAULT_TTL);

        workEnded.complete(null);
        node.release();
        done(closed);
    }

    @Test
    void lockIsNotReleasedWhileTheCandidateStillBeginsItsWork() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        work = begun::join;
        workEnded.complete(null);
        elect();
        awaitCalls("elected");

        CompletableFuture<Void> closed = closeClient();
        assertThatTheLossComesBeforeTheRelease();
        renew(LockRequest.DEFAULT_TTL);

        begun.complete(null);
        node.release();
        done(closed);
    }

    @Test
    void candidateThatThrowsEndsItsWorkBeforeTheLockIsReleased() {
        work = () -> {
            throw new IllegalStateException("half started");
        };
        elect();

        assertThatTheLossComesBeforeTheRelease();
        renew(LockRequest.DEFAULT_TTL);

        work = () -> {};
        workEnded.complete(null);
        node.release();
        awaitNextAttempt();
        node.grant(node.nextAcquire(), LockRequest.DEFAULT_TTL);
        awaitCalls("elected", "lost", "elected");
    }

    @Test
    void candidateThatNeverEndsItsWorkDoesNotKeepTheLock() {
        work = () -> {
            throw new IllegalStateException("half started");
        };
        elect();
        assertThatTheLossComesBeforeTheRelease();

        for (long i = 1; i < LockRequest.DEFAULT_TTL.dividedBy(GrantedHold.LONGEST_INTERVAL); i++) {
            renew(LockRequest.DEFAULT_TTL);
        }
        muster.loop.advance(GrantedHold.LONGEST_INTERVAL);

        assertThat(node.release().getHandle()).isEqualTo(ScriptedNode.HANDLE);
    }

    @Test
    void closedElectionReleasesItsLockAndTellsNothing() {
        Election election = elect();
        awaitCalls("elected");

        CompletableFuture<Void> closed = ((LockElection) election).closeAsync();

        assertThat(election.isLeader()).isFalse();
        node.release();
        done(closed);
        assertThat(calls).containsExactly("elected");
    }
}
