// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.system.RetryingWriter;
import dev.muster.bench.system.Waiting;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes continuously on its own thread, with one write in flight, and measures the time between acknowledgements. Not
 * thread-safe.
 */
final class SteadyWriter implements AutoCloseable {
    private final RetryingWriter writer;
    private final Duration interval;
    private final Thread thread = new Thread(this::run, "steady-writer");

    private long lastNanos = System.nanoTime();
    private long longestNanos;
    private long written;
    private @Nullable RuntimeException failure;

    private SteadyWriter(RetryingWriter writer, Duration interval) {
        this.writer = writer;
        this.interval = interval;
    }

    static SteadyWriter start(RetryingWriter writer) {
        return start(writer, Duration.ZERO);
    }

    /** Starts a writer that waits for the interval after each acknowledgement. The interval is part of each pause. */
    static SteadyWriter start(RetryingWriter writer, Duration interval) {
        SteadyWriter steady = new SteadyWriter(writer, interval);
        steady.thread.setDaemon(true);
        steady.thread.start();
        return steady;
    }

    private void run() {
        try {
            while (true) {
                writer.write(Instances.newPayload());
                acknowledged();
                TimeUnit.NANOSECONDS.sleep(interval.toNanos());
            }
        } catch (InterruptedException e) {
            // Closed.
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private synchronized void acknowledged() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
        written++;
    }

    private synchronized void fail(RuntimeException cause) {
        failure = cause;
    }

    /** Forgets the longest pause so far. A pause that is in progress still counts from its start. */
    synchronized void resetLongestPause() {
        longestNanos = 0;
    }

    /** The longest time between two acknowledgements since {@link #resetLongestPause}. */
    synchronized double longestPauseMillis() {
        return longestNanos / 1e6;
    }

    private synchronized long written() {
        if (failure != null) {
            throw new IllegalStateException("the writer ended", failure);
        }
        return written;
    }

    /** Waits while the writer runs. */
    void runFor(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }

    /** Waits for two acknowledgements, because the first one may be of a write before the fault. */
    void awaitWrite(Duration timeout) throws Exception {
        long before = written();
        Waiting.until("a write is acknowledged", timeout, () -> written() >= before + 2);
    }

    /** Stops the writer. Closing its client also ends a write that is repeated. */
    @Override
    public void close() {
        thread.interrupt();
        writer.close();
    }
}
