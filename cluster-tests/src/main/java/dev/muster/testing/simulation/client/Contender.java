// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.lock.HeldLock;
import dev.muster.testing.check.Patience;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.LockCall.Purpose;
import dev.muster.testing.history.LockCall.Result;
import dev.muster.testing.history.Tenure.End;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Acquires locks, one after the other, in the ways in which applications do. Not thread-safe. */
final class Contender {
    private static final List<String> SHARED_LOCKS = List.of("billing", "billing", "reports");
    private static final List<Duration> TTLS = List.of(Patience.SAFE_TTL, LockRequest.DEFAULT_TTL);
    private static final List<Duration> WAITS =
            List.of(Duration.ofSeconds(2), Duration.ofMinutes(1), Duration.ofMinutes(1));

    /** A call without faults takes up to about this time, so a caller that gives up within it can hit each of its steps. */
    private static final int CALL_MILLIS = 20;

    private final ClientProcess process;
    private int ownLocks;

    /** A lock that the application has received. */
    private final class Held {
        private final HeldLock lock;
        private final Holding holding;
        private boolean kept;
        private boolean isTold;
        private boolean isReleased;
        private int samplesSinceLoss;

        Held(HeldLock lock, Duration ttl) {
            this.lock = lock;
            this.holding = new Holding(process, lock.name(), lock.token(), ttl, lock::isHeld);
            process.onClose(() -> holding.end(End.LEFT));
            var _ = lock.onLost(this::toldOfLoss);
            process.stage.observations.addSampler(this::checkLossIsTold);
        }

        private void toldOfLoss() {
            if (isTold) {
                process.violated(Guarantee.FALSE_STATES, "the loss of " + lock.name() + " was reported twice");
            }
            isTold = true;
            checkLoss();
        }

        /** Returns whether the report of a loss can still be due. */
        private boolean checkLossIsTold() {
            if (isTold || isReleased || process.isClosed() || process.isKilled()) {
                return false;
            }
            if (!lock.isHeld() && process.isAwake() && ++samplesSinceLoss > 2) {
                process.violated(Guarantee.FALSE_STATES, "the loss of " + lock.name() + " was not reported");
                return false;
            }
            return true;
        }

        private void checkLoss() {
            if (!lock.isHeld() && !holding.hasEnded()) {
                holding.end(kept ? End.LEFT : End.LOST);
                process.note(Occurrence.LOCK_LOST, lock.name() + (kept ? ", which was kept" : ""));
            }
        }

        void releaseAfter(Duration time, Runnable next) {
            process.after(time, () -> {
                checkLoss();
                isReleased = true;
                holding.end(End.RELEASED);
                process.trace("releases " + lock.name());
                process.when(lock.closeAsync(), (nothing, failure) -> next.run());
            });
        }

        CompletableFuture<?> keepFor(Duration time) {
            checkLoss();
            kept = true;
            holding.keptFor(time);
            process.trace("keeps " + lock.name() + " for " + time.toMillis() + " ms");
            Consumer<Result> call =
                    process.stage.observations.beginLockCall(process.name(), lock.name(), Purpose.KEEP, process.now());
            CompletableFuture<?> answer = lock.keepForAsync(time);
            process.when(answer, (done, failure) -> {
                if (answer.isCancelled() || process.isClosed()) {
                    call.accept(Result.ABANDONED);
                } else if (failure != null) {
                    call.accept(failure.reason() == Reason.LEASE_UNKNOWN ? Result.REFUSED : Result.FAILED);
                    process.trace("cannot keep " + lock.name() + ": " + failure.getMessage());
                } else {
                    call.accept(Result.DONE);
                    process.note(Occurrence.LOCK_KEPT, lock.name());
                }
            });
            return answer;
        }
    }

    Contender(ClientProcess process) {
        this.process = process;
    }

    /** Waits for a lock that all processes want, and works with it for a while. */
    void compete() {
        process.beginAfter(process.millis(0, 3_000), () -> {
            LockRequest request = request(process.anyOf(SHARED_LOCKS)).maxWait(process.anyOf(WAITS));
            var _ = acquire(
                    request,
                    held -> held.releaseAfter(
                            process.chance(50) ? process.millis(0, 2_000) : process.seconds(2, 30), this::compete),
                    this::compete);
        });
    }

    /** Makes the short calls of scheduled jobs. */
    void runJobs() {
        process.beginAfter(
                process.seconds(1, 10),
                process.anyOf(
                        List.<Runnable>of(this::tryShared, this::tryTwice, this::giveUp, this::keep, this::keep)));
    }

    private void tryShared() {
        tryOnce(process.anyOf(SHARED_LOCKS), held -> held.releaseAfter(process.millis(0, 500), this::runJobs));
    }

    /** The second try comes as soon as the release has returned. */
    private void tryTwice() {
        String lock = ownLock();
        tryOnce(
                lock,
                first -> first.releaseAfter(
                        process.millis(0, CALL_MILLIS),
                        () -> process.after(
                                Duration.ZERO,
                                () -> tryOnce(lock, second -> second.releaseAfter(Duration.ZERO, this::runJobs)))));
    }

    private void giveUp() {
        CompletableFuture<MusterLock> call =
                acquire(request(ownLock()), held -> held.releaseAfter(Duration.ZERO, this::runJobs), this::runJobs);
        process.after(process.millis(0, CALL_MILLIS), () -> call.cancel(false));
    }

    private void keep() {
        tryOnce(
                ownLock(),
                held -> process.after(process.millis(0, 3_000), () -> {
                    switch (process.random().nextInt(4)) {
                        case 0 -> process.when(held.keepFor(process.seconds(1, 10)), (done, failure) -> runJobs());
                        case 1 ->
                            process.when(
                                    held.keepFor(process.seconds(10, 60)),
                                    (done, failure) -> held.releaseAfter(process.seconds(0, 5), this::runJobs));
                        case 2 -> process.when(held.keepFor(process.seconds(20, 60)), (done, failure) -> runJobs());
                        default -> closeDuringKeep(held);
                    }
                }));
    }

    private void closeDuringKeep(Held held) {
        CompletableFuture<?> call = held.keepFor(Duration.ofHours(1));
        process.after(process.millis(0, CALL_MILLIS / 2), () -> {
            if (call.cancel(false)) {
                process.note(Occurrence.LOCK_CLOSED_DURING_KEEP, held.lock.name());
            }
            held.releaseAfter(Duration.ZERO, this::runJobs);
        });
    }

    private void tryOnce(String lock, Consumer<Held> work) {
        var _ = acquire(request(lock), work, this::runJobs);
    }

    private CompletableFuture<MusterLock> acquire(LockRequest request, Consumer<Held> work, Runnable otherwise) {
        String name = request.name();
        process.trace("asks for " + name + " with ttl " + request.ttl().toSeconds() + " s, waits "
                + request.maxWait().toSeconds() + " s");
        Consumer<Result> call =
                process.stage.observations.beginLockCall(process.name(), name, Purpose.ACQUIRE, process.now());
        CompletableFuture<MusterLock> answer = process.client.lockAsync(request);
        process.when(answer, (lock, failure) -> {
            if (lock != null) {
                call.accept(Result.DONE);
                process.note(Occurrence.LOCK_ACQUIRED, name + " with token " + lock.token());
                work.accept(new Held((HeldLock) lock, request.ttl()));
                return;
            }
            if (failure == null || process.isClosed()) {
                call.accept(Result.ABANDONED);
                process.note(Occurrence.LOCK_CANCELLED, name);
            } else {
                boolean refused = failure.reason() == Reason.CONFLICT;
                call.accept(refused ? Result.REFUSED : Result.FAILED);
                process.note(
                        refused ? Occurrence.LOCK_REFUSED : Occurrence.LOCK_FAILED,
                        refused ? name : name + ": " + failure.getMessage());
            }
            otherwise.run();
        });
        return answer;
    }

    private LockRequest request(String lock) {
        return LockRequest.of(lock).ttl(process.anyOf(TTLS)).owner(process.name());
    }

    /** Returns a name that no other call uses. */
    private String ownLock() {
        return "job-" + process.name() + "-" + ++ownLocks;
    }
}
