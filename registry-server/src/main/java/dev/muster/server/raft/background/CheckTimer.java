// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.background;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Schedules the periodic check in which a replica checks its leader and stores the highest committed and fsynced log index (the
 * durable mark). The check runs once per heartbeat interval on an idle node, and every {@value #SOON_MILLIS} ms while it reports
 * pending work. Thread-safe; the check runs on the thread of the scheduler.
 */
public final class CheckTimer {

    static final long SOON_MILLIS = 50;

    /** How long checks stay frequent after a pause of the process, to measure the length of further pauses. */
    static final Duration AFTER_PAUSE = Duration.ofSeconds(10);

    private static final long MAX_IDLE_MILLIS = 500;

    /** Runs a task after a delay in milliseconds. All tasks run on one thread. */
    public interface Scheduler {
        void schedule(long delayMillis, BackgroundTasks.Task task);
    }

    /** The check that the timer runs. */
    public interface Check {
        /** Returns whether something is pending, so that the next check has to follow soon. */
        boolean run() throws IOException;
    }

    private final long idleMillis;
    private final Scheduler scheduler;
    private final LongSupplier nanos;
    private final Check check;
    private final AtomicBoolean isDueSoon = new AtomicBoolean(true);
    private long lastCheck;
    private long frequentUntil;

    public CheckTimer(Duration heartbeat, Scheduler scheduler, LongSupplier nanos, Check check) {
        this.idleMillis = Math.max(SOON_MILLIS, Math.min(MAX_IDLE_MILLIS, heartbeat.toMillis()));
        this.scheduler = scheduler;
        this.nanos = nanos;
        this.check = check;
    }

    /** Starts the checks. Until then, {@link #checkSoon} has no effect. */
    public void start() {
        lastCheck = nanos.getAsLong();
        frequentUntil = lastCheck;
        scheduler.schedule(SOON_MILLIS, this::runRequested);
        scheduler.schedule(idleMillis, this::runPeriodic);
    }

    /** Ensures that a check begins within {@value #SOON_MILLIS} ms. */
    public void checkSoon() {
        if (!isDueSoon.get() && isDueSoon.compareAndSet(false, true)) {
            scheduler.schedule(SOON_MILLIS, this::runRequested);
        }
    }

    private void runRequested() throws IOException {
        isDueSoon.set(false);
        run();
    }

    private void runPeriodic() throws IOException {
        run();
        scheduler.schedule(idleMillis, this::runPeriodic);
    }

    private void run() throws IOException {
        long now = nanos.getAsLong();
        if (TimeUnit.NANOSECONDS.toMillis(now - lastCheck) > idleMillis + 2 * SOON_MILLIS) {
            frequentUntil = now + AFTER_PAUSE.toNanos();
        }
        lastCheck = now;
        if (check.run() || now - frequentUntil < 0) {
            checkSoon();
        }
    }
}
