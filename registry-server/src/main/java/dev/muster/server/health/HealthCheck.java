// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.replica.Failures;
import dev.muster.server.replica.ReplicaException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One health check: an asynchronous attempt that {@link #run()} repeats once a second. The check counts runs and does
 * not measure time, so a process that was suspended does not mistake the suspension for a failure. Confined to one
 * thread; attempts may complete on any thread.
 */
final class HealthCheck {
    /**
     * The number of consecutive runs without success after which the check fails, and with success until it is stable.
     */
    static final int THRESHOLD = 5;

    private final String failure;
    private final Supplier<? extends CompletableFuture<?>> attempt;
    private final IntSupplier interval;
    private BooleanSupplier isProven = () -> false;
    private @Nullable CompletableFuture<?> running;
    private int misses;
    private int successes;
    private int runsSinceAttempt;
    private String cause = "";

    /**
     * Creates a check that has not run yet.
     *
     * @param failure describes the failure, without a full stop; {@link #problem()} appends its duration
     * @param attempt starts an attempt; the future completes normally on success and exceptionally on failure
     */
    HealthCheck(String failure, Supplier<? extends CompletableFuture<?>> attempt) {
        this(failure, attempt, () -> 1);
    }

    /** Creates a check with expensive attempts. While it is stable, one successful attempt counts for {@code interval} runs. */
    HealthCheck(String failure, Supplier<? extends CompletableFuture<?>> attempt, IntSupplier interval) {
        this.failure = failure;
        this.attempt = attempt;
        this.interval = interval;
    }

    /**
     * Lets a run pass without an attempt whenever {@code work} reports that real work has succeeded. Under overload an attempt would
     * queue behind that work, and the check would mistake the overload for a failure.
     */
    HealthCheck provenBy(BooleanSupplier work) {
        isProven = work;
        return this;
    }

    /**
     * Records the result of the last attempt, and starts another attempt. Starts none while the last one is still running, or
     * while the check is stable and the interval between attempts has not passed.
     */
    void run() {
        runsSinceAttempt++;
        if (isProven.getAsBoolean()) {
            recordSuccess();
            return;
        }
        CompletableFuture<?> last = running;
        boolean wasDone = last != null && last.isDone();
        if (last != null) {
            record(last);
        }
        if (last == null || (wasDone && (!isStable() || runsSinceAttempt >= interval.getAsInt()))) {
            runsSinceAttempt = 0;
            running = attempt.get();
        }
    }

    private void record(CompletableFuture<?> last) {
        // Read once, because the attempt may complete at any time.
        boolean completed = last.isDone();
        if (completed && !last.isCompletedExceptionally()) {
            recordSuccess();
        } else {
            misses++;
            successes = 0;
            cause = completed
                    ? ": " + last.handle((result, failed) -> reason(failed)).join()
                    : "";
        }
    }

    private void recordSuccess() {
        misses = 0;
        successes++;
    }

    private static @Nullable String reason(Throwable failure) {
        Throwable cause = Failures.unwrap(failure);
        return cause instanceof ReplicaException refused ? refused.error().getMessage() : cause.getMessage();
    }

    /** Whether the last run saw a success. */
    boolean isPassing() {
        return successes > 0;
    }

    /** Whether the last {@value #THRESHOLD} runs saw no success. */
    boolean isFailing() {
        return misses >= THRESHOLD;
    }

    /** Whether each of the last {@value #THRESHOLD} runs saw a success. */
    boolean isStable() {
        return successes >= THRESHOLD;
    }

    /** The failure, its duration, and its cause if that is known. */
    String problem() {
        return failure + " for " + misses + " s" + cause;
    }
}
