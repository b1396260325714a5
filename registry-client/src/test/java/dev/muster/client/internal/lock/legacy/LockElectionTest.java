// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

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

    LockElectionTest() {
        super(1);
    }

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
        showHolders();
        until(() -> node.received.contains(LockNode.Call.REGISTER));
        settle();
        return election;
    }

    private void awaitCalls(String... expected) {
        until(() -> calls.equals(List.of(expected)));
    }

    private void assertThatTheLossComesBeforeTheRelease() {
        until(() -> calls.contains("lost") || registry.holder().isEmpty());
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
        stream.snapshot(watch, 9);
        until(() -> registry.holder().isEmpty());

        threadsRun.complete(null);

        until(() -> election.isLeader() && calls.contains("elected"));
        assertThat(calls).containsExactly("elected");
        assertThat(registry.holder()).isPresent();
    }

    @Test
    void leaderOfAClosedClientEndsItsWorkBeforeTheLockIsReleased() {
        Election election = elect();
        awaitCalls("elected");

        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(muster.client::close, task -> new Thread(task).start());

        assertThatTheLossComesBeforeTheRelease();
        assertThat(election.isLeader()).isFalse();
        pass(Duration.ofSeconds(2), 1);
        assertThat(registry.holder()).isPresent();

        workEnded.complete(null);
        done(closed);
        assertThat(registry.holder()).isEmpty();
    }

    @Test
    void lockIsNotReleasedWhileTheCandidateStillBeginsItsWork() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        work = begun::join;
        workEnded.complete(null);
        elect();
        awaitCalls("elected");

        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(muster.client::close, task -> new Thread(task).start());
        assertThatTheLossComesBeforeTheRelease();
        pass(Duration.ofSeconds(2), 1);
        assertThat(registry.holder()).isPresent();

        begun.complete(null);
        done(closed);
        assertThat(registry.holder()).isEmpty();
    }

    @Test
    void candidateThatThrowsEndsItsWorkBeforeTheLockIsReleased() {
        work = () -> {
            throw new IllegalStateException("half started");
        };
        elect();

        assertThatTheLossComesBeforeTheRelease();
        settle();
        assertThat(registry.holder()).isPresent();

        work = () -> {};
        workEnded.complete(null);
        until(() -> registry.holder().isEmpty());
        until(() -> {
            pass(Duration.ofSeconds(1), 1);
            return calls.equals(List.of("elected", "lost", "elected"));
        });
    }

    @Test
    void candidateThatNeverEndsItsWorkDoesNotKeepTheLock() {
        work = () -> {
            throw new IllegalStateException("half started");
        };
        elect();
        assertThatTheLossComesBeforeTheRelease();

        pass(LockRequest.DEFAULT_TTL, 6);

        assertThat(registry.holder()).isEmpty();
    }

    @Test
    void closedElectionReleasesItsLockAndTellsNothing() {
        Election election = elect();
        awaitCalls("elected");

        election.close();

        assertThat(election.isLeader()).isFalse();
        assertThat(registry.holder()).isEmpty();
        assertThat(calls).containsExactly("elected");
    }
}
