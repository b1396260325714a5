// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Candidate;
import dev.muster.client.MusterLock;
import dev.muster.client.Subscription;
import dev.muster.client.internal.loop.ManualEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An election whose thread starts late. */
@Timeout(60)
final class LockElectionTest {
    private final ManualEventLoop loop = new ManualEventLoop();
    private final BlockingQueue<CompletableFuture<MusterLock>> attempts = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> threadRuns = new CompletableFuture<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final LockElection election =
            new LockElection("billing", new RecordingCandidate(), loop, request -> attempt(), ended -> {});

    @BeforeEach
    void start() {
        election.start();
    }

    @AfterEach
    void close() {
        threadRuns.complete(null);
        election.close();
        loop.close();
    }

    @Test
    void processLeadsOnlyWhenItsCandidateIsTold() throws InterruptedException {
        grant(new FakeLock(7));
        assertThat(election.isLeader()).isFalse();

        threadRuns.complete(null);

        await().until(() -> calls.equals(List.of("elected with 7 as leader")));
        assertThat(election.isLeader()).isTrue();
    }

    @Test
    void candidateLearnsNothingOfALockThatIsLostBeforeItIsTold() throws InterruptedException {
        FakeLock lost = new FakeLock(7);
        grant(lost);
        lost.close();
        threadRuns.complete(null);

        grant(new FakeLock(8));

        await().until(() -> calls.equals(List.of("elected with 8 as leader")));
    }

    private CompletableFuture<MusterLock> attempt() {
        CompletableFuture<MusterLock> attempt = new CompletableFuture<>();
        attempts.add(attempt);
        return attempt;
    }

    /** Completes the next attempt, and waits until the event loop has seen the lock. */
    private void grant(MusterLock lock) throws InterruptedException {
        CompletableFuture<MusterLock> attempt = attempts.take();
        loop.run(() -> attempt.complete(lock));
        loop.run(() -> {});
    }

    private final class RecordingCandidate implements Candidate {
        @Override
        public void onElected(long token) {
            calls.add("elected with " + token + (election.isLeader() ? " as leader" : ""));
        }

        @Override
        public void onLost() {
            calls.add("lost");
        }
    }

    /** Delays the thread of the election when that first asks for the lock. */
    private final class FakeLock implements MusterLock {
        private final long token;
        private volatile boolean held = true;

        FakeLock(long token) {
            this.token = token;
        }

        @Override
        public String name() {
            return "billing";
        }

        @Override
        public long token() {
            return token;
        }

        @Override
        public boolean isHeld() {
            if (Thread.currentThread().getName().equals("muster-election-billing")) {
                threadRuns.join();
            }
            return held;
        }

        @Override
        public Duration remainingTime() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Subscription onLost(Runnable listener) {
            return () -> {};
        }

        @Override
        public void keepFor(Duration time) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            held = false;
        }
    }
}
