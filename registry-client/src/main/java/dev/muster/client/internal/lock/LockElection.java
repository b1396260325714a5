// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.Candidate;
import dev.muster.client.Election;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterException;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.FailureLog;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in an election by acquiring its lock again and again, and tells the {@link Candidate} when the lock is acquired and when it
 * is lost. Each callback of the candidate runs on a thread of its own. The public methods are thread-safe, the rest is confined to the
 * event loop.
 */
public final class LockElection implements Election, Resumable {
    private static final Logger LOG = LoggerFactory.getLogger(LockElection.class);

    /** The pause after a refusal, for example for lack of a permission, or after a failure of the candidate. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final LockRequest request;
    private final Candidate candidate;
    private final RestartingLoop loop;
    private final BlockingCalls blocking;
    private final Executor threads;
    private final Function<LockRequest, Acquisition> locks;
    private final Consumer<LockElection> onEnd;

    private volatile boolean closed;
    private volatile @Nullable Term term;
    private @Nullable Acquisition attempt;
    private String lastProblem = "";

    LockElection(
            String name,
            Candidate candidate,
            LockContext client,
            Function<LockRequest, Acquisition> locks,
            Consumer<LockElection> onEnd) {
        this.request = LockRequest.of(name).maxWait(ChronoUnit.FOREVER.getDuration());
        this.candidate = Objects.requireNonNull(candidate, "candidate");
        this.loop = client.loop();
        this.blocking = client.blocking();
        this.threads = task -> client.loop().runOnNewWorker("muster-election-" + name, task);
        this.locks = locks;
        this.onEnd = onEnd;
    }

    @Override
    public String name() {
        return request.name();
    }

    @Override
    public boolean isLeader() {
        Term current = term;
        return current != null && current.phase.get() == Phase.LEADING && current.lock.isHeld();
    }

    @Override
    public void close() {
        blocking.awaitClosed(closeAsync());
    }

    /** Asynchronous form of {@link #close}. */
    public CompletableFuture<Void> closeAsync() {
        closed = true;
        Term current = term;
        if (current != null) {
            current.endSilently();
        }
        CompletableFuture<Void> released = loop.newClosing();
        loop.submit(() -> {
            loop.whenDone(end(Term::release), (nothing, failure) -> released.complete(null));
            onEnd.accept(this);
            loop.remove(this);
        });
        return released;
    }

    /** Takes no further part. A leader is told so before its lock is released. Completes when the registry has answered. */
    CompletableFuture<Void> clientClosing() {
        return end(Term::resign);
    }

    /** Whether this is the lock of the current term of leadership, which the election releases itself. */
    boolean uses(HeldLock lock) {
        Term current = term;
        return current != null && current.lock == lock;
    }

    private CompletableFuture<Void> end(Function<Term, CompletableFuture<Void>> endTerm) {
        closed = true;
        Term current = term;
        if (current != null) {
            return endTerm.apply(current);
        }
        if (attempt == null) {
            return CompletableFuture.completedFuture(null);
        }
        attempt.result().cancel(false);
        return attempt.ended();
    }

    /** Begins to take part. */
    void start() {
        loop.add(this);
        if (attempt == null) {
            takePart();
        }
    }

    @Override
    public void resume(MusterException cause) {
        Term current = term;
        if (current != null) {
            current.begin();
            return;
        }
        if (attempt != null
                && !attempt.result().cancel(false)
                && !attempt.result().isCompletedExceptionally()) {
            // Release a lock that was acquired before the restart, but whose term has not begun.
            var unused = ((HeldLock) attempt.result().join()).closeAsync();
        }
        takePart();
    }

    private void takePart() {
        term = null;
        if (closed) {
            return;
        }
        attempt = locks.apply(request);
        loop.whenDone(attempt.result(), (acquired, failure) -> {
            if (acquired instanceof HeldLock lock) {
                lastProblem = "";
                Term next = new Term(lock);
                term = next;
                next.begin();
            } else if (!closed) {
                refused(String.valueOf(failure));
            }
        });
    }

    private void refused(String problem) {
        if (!problem.equals(lastProblem)) {
            LOG.warn("this process cannot take part in the election {} and tries again: {}", name(), problem);
            lastProblem = problem;
        }
        loop.schedule(PAUSE, this::takePart);
    }

    private enum Phase {
        /** The thread for the candidate has not started. */
        ELECTED,
        LEADING,
        /** The term is ending, and {@link Candidate#onLost} is due. */
        RESIGNING,
        /** The term is ending before the candidate has learned of it. */
        CANCELLED,
        OVER
    }

    /** One term of leadership: the period in which this process holds the lock. */
    private final class Term {
        private final HeldLock lock;
        private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.ELECTED);

        private final AtomicBoolean hasWorkBegun = new AtomicBoolean();
        /** Completes when {@link Candidate#onElected} has returned, or if it is not called. */
        private final CompletableFuture<Void> worked = new CompletableFuture<>();
        /** Completes when {@link Candidate#onLost} has returned, or if it is not called. */
        private final CompletableFuture<Void> told = new CompletableFuture<>();
        /** Completes when neither method of the candidate runs any more, and none will. */
        private final CompletableFuture<Void> stopped = CompletableFuture.allOf(worked, told);

        private volatile boolean hasCandidateFailed;

        Term(HeldLock lock) {
            this.lock = lock;
        }

        /** Sets up all steps of the term. After a restart of the client it does that again, and no method of the candidate runs twice. */
        void begin() {
            var unused = lock.onLost(this::tellLoss);
            threads.execute(this::work);
            loop.whenDone(worked, (nothing, never) -> {
                if (hasCandidateFailed) {
                    loop.execute(() -> loop.whenDone(resign(), (released, failure) -> {}));
                }
            });
            loop.whenDone(stopped, (nothing, never) -> {
                // Release the lock even if it was revoked, because the next leader may be waiting for that.
                var unusedRelease = release();
                loop.schedule(hasCandidateFailed ? PAUSE : Duration.ZERO, this::beginNextAttempt);
            });
        }

        private void beginNextAttempt() {
            if (term == this) {
                takePart();
            }
        }

        /** Calls {@link Candidate#onElected}. Runs on a thread that may start late, and skips the call if the lock is lost by then. */
        private void work() {
            if (!hasWorkBegun.compareAndSet(false, true)) {
                return;
            }
            try {
                if (!closed && lock.isHeld() && phase.compareAndSet(Phase.ELECTED, Phase.LEADING)) {
                    candidate.onElected(lock.token());
                }
            } catch (Throwable e) {
                hasCandidateFailed = true;
                FailureLog.warn(
                        LOG, "the candidate of the election {} failed; this process resigns for now", name(), e);
            } finally {
                worked.complete(null);
            }
        }

        /** Calls {@link Candidate#onLost} if the candidate was leading. Runs on a thread of its own. Only the first call has an effect. */
        private void tellLoss() {
            Phase before = phase.getAndSet(Phase.OVER);
            try {
                if (before == Phase.LEADING || before == Phase.RESIGNING) {
                    candidate.onLost();
                }
            } catch (Throwable e) {
                FailureLog.warn(LOG, "the candidate of the election {} failed to end its work", name(), e);
            } finally {
                if (before != Phase.OVER) {
                    told.complete(null);
                }
            }
        }

        /** Ends the term without calling {@link Candidate#onLost}, unless that call is due already. Thread-safe. */
        void endSilently() {
            phase.compareAndSet(Phase.ELECTED, Phase.OVER);
            phase.compareAndSet(Phase.LEADING, Phase.OVER);
        }

        /** Notifies the candidate of the loss. Releases the lock when the candidate has finished its work, or after the ttl. */
        CompletableFuture<Void> resign() {
            phase.compareAndSet(Phase.ELECTED, Phase.CANCELLED);
            phase.compareAndSet(Phase.LEADING, Phase.RESIGNING);
            threads.execute(this::tellLoss);
            if (!lock.isHeld()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> over = stopped.copy();
            EventLoop.Timer limit = loop.schedule(request.ttl(), () -> over.complete(null));
            return over.thenCompose(nothing -> {
                limit.cancel();
                return release();
            });
        }

        CompletableFuture<Void> release() {
            return lock.closeAsync();
        }
    }
}
