// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.system.Watches;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Counts the events that watchers receive, and measures their delay. An event counts only if its revision is newer than
 * all earlier ones that the watcher received for the instance. Thread-safe.
 */
final class Events implements Watches.Listener {
    private static final long MAX_MICROS = Duration.ofMinutes(2).toNanos() / 1000;

    private final int instances;
    private final long[][] newest;
    private final AtomicLongArray sentNanos;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong lastNanos = new AtomicLong();
    private final ConcurrentHistogram delays = new ConcurrentHistogram(MAX_MICROS, 3);

    Events(int watchers, int instances) {
        this.instances = instances;
        this.newest = new long[watchers][instances];
        this.sentNanos = new AtomicLongArray(instances);
    }

    /** Resets counters and delays, but not the received revisions. */
    void reset() {
        for (int i = 0; i < instances; i++) {
            sentNanos.set(i, 0);
        }
        count.set(0);
        delays.reset();
    }

    /** Called before a write of the instance is sent. The delay of its events starts now. */
    void sent(int instance) {
        sentNanos.set(instance, System.nanoTime());
    }

    @Override
    public void changed(int watcher, String id, long revision) {
        int instance = Instances.number(id);
        long[] known = newest[watcher];
        if (revision <= known[instance]) {
            return;
        }
        known[instance] = revision;
        long now = System.nanoTime();
        long sent = sentNanos.get(instance);
        if (sent != 0) {
            delays.recordValue(Math.min(MAX_MICROS, (now - sent) / 1000));
        }
        count.incrementAndGet();
        lastNanos.set(now);
    }

    /**
     * Waits until no event arrives for this time.
     *
     * @throws IllegalStateException if no event arrived at all, so that the measurement is invalid
     */
    void awaitQuiet(Duration quietTime) throws InterruptedException {
        long before;
        do {
            before = count.get();
            TimeUnit.NANOSECONDS.sleep(quietTime.toNanos());
        } while (count.get() != before);
        if (before == 0) {
            throw new IllegalStateException("no event reached a watcher");
        }
    }

    long count() {
        return count.get();
    }

    /** The rate of events between the start time and the last event. */
    double perSecond(long startNanos) {
        return count.get() * 1e9 / (lastNanos.get() - startNanos);
    }

    double delayMillis(double percentile) {
        return delays.getValueAtPercentile(percentile) / 1000.0;
    }
}
