// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.Candidate;
import dev.muster.client.Election;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.Worker;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acquires a lock again and again, and tells a candidate when it has it and when it has lost it. Thread-safe. */
final class LockElection implements Election {
    private static final Logger LOG = LoggerFactory.getLogger(LockElection.class);

    /** The pause after a refusal, for example for lack of a permission, or after a failure of the candidate. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final String name;
    private final Candidate candidate;
    private final EventLoop loop;
    private final Function<LockRequest, CompletableFuture<MusterLock>> locks;
    private final Consumer<LockElection> onEnd;
    private final Worker executor;

    private volatile boolean closed;
    private volatile @Nullable CompletableFuture<MusterLock> attempt;
    private volatile @Nullable MusterLock lock;
    /** The last lock for which the candidate is told that it leads. */
    private volatile @Nullable MusterLock announced;
    /** Confined to the event loop. */
    private String lastProblem = "";

    LockElection(
            String name,
            Candidate candidate,
            EventLoop loop,
            Function<LockRequest, CompletableFuture<MusterLock>> locks,
            Consumer<LockElection> onEnd) {
        this.name = Objects.requireNonNull(name, "name");
        this.candidate = Objects.requireNonNull(candidate, "candidate");
        this.loop = loop;
        this.locks = locks;
        this.onEnd = onEnd;
        this.executor = loop.newWorker("muster-election-" + name);
    }

    void start() {
        loop.execute(this::takePart);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean isLeader() {
        MusterLock current = announced;
        return current != null && current.isHeld();
    }

    @Override
    public void close() {
        end();
        CompletableFuture<MusterLock> current = attempt;
        if (current != null) {
            current.cancel(false);
        }
        MusterLock acquired = lock;
        if (acquired != null) {
            acquired.close();
        }
    }

    /** Takes no further part. Does not release the lock. */
    void end() {
        closed = true;
        onEnd.accept(this);
        executor.close();
    }

    private void takePart() {
        if (closed) {
            return;
        }
        CompletableFuture<MusterLock> next =
                locks.apply(LockRequest.of(name).maxWait(ChronoUnit.FOREVER.getDuration()));
        attempt = next;
        Futures.whenDone(
                next,
                (acquired, failure) -> loop.execute(() -> {
                    if (acquired != null) {
                        elected(acquired);
                    } else if (!closed) {
                        refused(String.valueOf(failure));
                    }
                }));
    }

    private void refused(String problem) {
        if (!problem.equals(lastProblem)) {
            LOG.warn("this process cannot take part in the election {} and tries again: {}", name, problem);
            lastProblem = problem;
        }
        loop.schedule(PAUSE, this::takePart);
    }

    private void elected(MusterLock acquired) {
        lock = acquired;
        lastProblem = "";
        if (closed) {
            acquired.close();
            return;
        }
        CompletableFuture<Void> lost = new CompletableFuture<>();
        CompletableFuture<Void> work = CompletableFuture.runAsync(() -> lead(acquired, lost), executor);
        Futures.whenDone(work, (nothing, failure) -> {
            if (failure != null) {
                LOG.warn("the candidate of the election {} failed; this process resigns for now", name, failure);
                acquired.close();
                lost.complete(null);
            }
        });
        Futures.whenDone(
                CompletableFuture.allOf(work, lost),
                (nothing, failure) -> loop.schedule(failure == null ? Duration.ZERO : PAUSE, this::takePart));
    }

    /** Runs on the thread of the election, which may start late. The candidate learns nothing of a lock that is lost by then. */
    private void lead(MusterLock acquired, CompletableFuture<Void> lost) {
        if (!acquired.isHeld()) {
            lost.complete(null);
            return;
        }
        var unused = acquired.onLost(() -> {
            try {
                candidate.onLost();
            } finally {
                lost.complete(null);
            }
        });
        announced = acquired;
        candidate.onElected(acquired.token());
    }
}
