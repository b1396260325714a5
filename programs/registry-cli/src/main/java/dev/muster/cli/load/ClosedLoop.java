// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.LongFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Measures an operation in a closed loop: a fixed number of operations is in flight, and each answer starts the next one. The
 * loop does not catch up after a pause of the system, so the latencies describe only the operations that were started. Used
 * once.
 */
public final class ClosedLoop {
    private static final long HIGHEST_MICROS = Duration.ofSeconds(60).toNanos() / 1000;

    private final LongFunction<CompletableFuture<?>> operation;
    private final AtomicLong numbers;
    private final AtomicLong left;
    private final Histogram micros = new ConcurrentHistogram(HIGHEST_MICROS, 3);
    private final AtomicInteger failures = new AtomicInteger();
    private final CountDownLatch running;
    private final long begun = System.nanoTime();
    private final long lengthNanos;
    private final AtomicLong newestSuccess = new AtomicLong(begun);
    private final LongAccumulator longestGap = new LongAccumulator(Math::max, 0);
    private volatile @Nullable Throwable firstFailure;

    private ClosedLoop(
            int inFlight, Duration time, long most, AtomicLong numbers, LongFunction<CompletableFuture<?>> operation) {
        this.operation = operation;
        this.lengthNanos = time.toNanos();
        this.left = new AtomicLong(most);
        this.numbers = numbers;
        this.running = new CountDownLatch(inFlight);
    }

    /**
     * The result of a run, with latencies in microseconds.
     *
     * @param gap the longest time without a successful operation, in microseconds
     */
    public record Result(
            long operations, int failures, double seconds, long p50, long p99, long p999, long max, long gap) {
        /** The number of successful operations per second. */
        public double perSecond() {
            return operations / seconds;
        }
    }

    /**
     * Runs the operation for the given time, and waits for the operations that are then in flight.
     *
     * @param numbers supplies the number of each operation, and continues across runs
     * @throws IllegalStateException if none succeeded, or more failed than succeeded; contains the first failure
     */
    public static Result run(
            int inFlight, Duration time, AtomicLong numbers, LongFunction<CompletableFuture<?>> operation)
            throws InterruptedException {
        return run(inFlight, time, Long.MAX_VALUE, numbers, operation);
    }

    /**
     * Like {@link #run(int, Duration, AtomicLong, LongFunction)}, but ends earlier if the operation has run {@code most}
     * times.
     */
    public static Result run(
            int inFlight, Duration time, long most, AtomicLong numbers, LongFunction<CompletableFuture<?>> operation)
            throws InterruptedException {
        return new ClosedLoop(inFlight, time, most, numbers, operation).run(inFlight);
    }

    private Result run(int inFlight) throws InterruptedException {
        for (int i = 0; i < inFlight; i++) {
            next();
        }
        var _ = running.await(lengthNanos - (System.nanoTime() - begun), TimeUnit.NANOSECONDS);
        long counted = micros.getTotalCount();
        double seconds = (System.nanoTime() - begun) / 1e9;
        running.await();
        if (counted == 0 || failures.get() > counted) {
            throw new IllegalStateException(
                    counted + " operations done, " + failures + " failed, first: " + firstFailure, firstFailure);
        }
        return new Result(
                counted,
                failures.get(),
                seconds,
                micros.getValueAtPercentile(50),
                micros.getValueAtPercentile(99),
                micros.getValueAtPercentile(99.9),
                micros.getMaxValue(),
                longestGap.get() / 1000);
    }

    private void next() {
        while (System.nanoTime() - begun < lengthNanos && left.getAndDecrement() > 0) {
            long sent = System.nanoTime();
            CompletableFuture<?> answer = operation.apply(numbers.getAndIncrement());
            if (!answer.isDone()) {
                var _ = answer.whenComplete((result, failure) -> {
                    answered(sent, failure);
                    next();
                });
                return;
            }
            answered(
                    sent,
                    answer.isCompletedExceptionally()
                            ? answer.handle((r, e) -> e).join()
                            : null);
        }
        running.countDown();
    }

    private void answered(long sent, @Nullable Throwable failure) {
        if (failure == null) {
            long now = System.nanoTime();
            micros.recordValue(Math.min(HIGHEST_MICROS, (now - sent) / 1000));
            longestGap.accumulate(now - newestSuccess.getAndSet(now));
        } else {
            failures.incrementAndGet();
            if (firstFailure == null) {
                firstFailure = failure;
            }
        }
    }
}
