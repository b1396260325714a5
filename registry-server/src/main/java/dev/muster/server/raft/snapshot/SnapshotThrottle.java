// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits how fast one snapshot is written and read back, so that it leaves CPU and disk to the callers. The limit applies until {@link
 * #hurry} is called. Only that method is thread-safe.
 */
public final class SnapshotThrottle {
    /** The rate limit of a snapshot. At this rate it needs about a tenth of a CPU. */
    public static final long BYTES_PER_SECOND = 4 << 20;

    private final CountDownLatch urgent = new CountDownLatch(1);
    private final LongSupplier nanoClock;
    private final long bytesPerSecond;
    private long stepStartNanos;

    SnapshotThrottle(LongSupplier nanoClock, long bytesPerSecond) {
        this.nanoClock = nanoClock;
        this.bytesPerSecond = bytesPerSecond;
        this.stepStartNanos = nanoClock.getAsLong();
    }

    /** The time to write a snapshot of this size and to read it back, at {@link #BYTES_PER_SECOND}. */
    static Duration duration(long bytes) {
        return timeFor(bytes, BYTES_PER_SECOND).multipliedBy(2);
    }

    private static Duration timeFor(long bytes, long bytesPerSecond) {
        return Duration.ofSeconds(bytes).dividedBy(bytesPerSecond);
    }

    /** Removes the limit, and ends the current pause. */
    void hurry() {
        urgent.countDown();
    }

    OutputStream applyTo(OutputStream stream) {
        return new FilterOutputStream(stream) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                pause(length);
            }
        };
    }

    InputStream applyTo(InputStream stream) {
        return new FilterInputStream(stream) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = in.read(bytes, offset, length);
                pause(Math.max(0, count));
                return count;
            }
        };
    }

    /**
     * Returns how long to pause after writing or reading this many bytes. A step that was slower than the rate limit
     * does not shorten later pauses, because catching up would cause a burst.
     */
    long pauseNanos(int bytes) {
        long now = nanoClock.getAsLong();
        long pause = Math.max(0, stepStartNanos + timeFor(bytes, bytesPerSecond).toNanos() - now);
        stepStartNanos = now + pause;
        return pause;
    }

    private void pause(int bytes) throws InterruptedIOException {
        try {
            var _ = urgent.await(pauseNanos(bytes), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node stops");
        }
    }
}
