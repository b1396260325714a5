// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Waits before each test until two processors are free, and skips the test with the reason if they are not. It measures
 * the processor time that two busy threads get. Unlike the load average, that is current, and includes the limits of a
 * container. Immutable.
 */
public final class QuietMachine implements ExecutionCondition {
    private static final int THREADS = 2;

    /** An idle cluster leaves more than this. Beside one other busy thread, two processors give at most 1.5. */
    private static final double MIN_PROCESSORS = 1.6;

    private static final Duration SAMPLE = Duration.ofMillis(500);
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Half a minute for each test. */
    private static final int MAX_SAMPLES = 30;

    private final DoubleSupplier freeProcessors;
    private final Duration pause;

    public QuietMachine() {
        this(QuietMachine::measureFreeProcessors, PAUSE);
    }

    QuietMachine(DoubleSupplier freeProcessors, Duration pause) {
        this.freeProcessors = freeProcessors;
        this.pause = pause;
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return context.getTestMethod().isPresent()
                ? awaitQuiet()
                : ConditionEvaluationResult.enabled("the machine is measured before each test");
    }

    ConditionEvaluationResult awaitQuiet() {
        double free = freeProcessors.getAsDouble();
        for (int samples = 1; free < MIN_PROCESSORS && samples < MAX_SAMPLES; samples++) {
            LockSupport.parkNanos(pause.toNanos());
            free = freeProcessors.getAsDouble();
        }
        String measured = String.format(Locale.ROOT, "%.2f processors are free", free);
        return free >= MIN_PROCESSORS
                ? ConditionEvaluationResult.enabled(measured)
                : ConditionEvaluationResult.disabled("times cannot be checked: " + measured + " (expected: "
                        + MIN_PROCESSORS + "); run this test alone, with -Dtest.forks=1");
    }

    private static double measureFreeProcessors() {
        long end = System.nanoTime() + SAMPLE.toNanos();
        long received = Stream.generate(() ->
                        CompletableFuture.supplyAsync(() -> spinUntil(end), task -> new Thread(task, "spin").start()))
                .limit(THREADS)
                .toList()
                .stream()
                .mapToLong(CompletableFuture::join)
                .sum();
        return (double) received / SAMPLE.toNanos();
    }

    /** Returns the processor time that this thread has received, in nanoseconds. */
    private static long spinUntil(long end) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadCpuTime();
        while (System.nanoTime() - end < 0) {
            Thread.onSpinWait();
        }
        return threads.getCurrentThreadCpuTime() - before;
    }
}
