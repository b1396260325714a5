// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.background;

import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs the background work of a replica: periodic tasks on one thread, leadership changes in order on a second thread,
 * and long-running tasks on their own threads. Thread-safe.
 *
 * <p>A task that throws ends the process. A replica that no longer checks its quorum or raises its durable mark would
 * otherwise lose its guarantees unnoticed.
 */
public final class BackgroundTasks implements AutoCloseable {
    private static final long MAX_CLOSE_MILLIS = 1000;

    /** A task; an exception ends the process. */
    @FunctionalInterface
    public interface Task {
        void run() throws IOException;
    }

    private final Fatal fatal;
    private final ScheduledExecutorService periodicThread = executor("muster-background");
    private final ScheduledExecutorService leadershipThread = executor("muster-leadership");
    private volatile long idleSince = System.nanoTime();
    private volatile boolean closed;

    public BackgroundTasks(Fatal fatal) {
        this.fatal = fatal;
    }

    /** Runs the task repeatedly. Each run starts one interval after the end of the last one. */
    public void repeat(long intervalMillis, String name, Task task) {
        var _ = periodicThread.scheduleWithFixedDelay(
                () -> runTimed(name, task), intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
    }

    /** Like {@link #repeat}, but the task also runs while the disk hangs: it uses the thread of the leadership changes. It must not block. */
    public void repeatWithoutDisk(long intervalMillis, String name, Runnable task) {
        var _ = leadershipThread.scheduleWithFixedDelay(
                () -> guard(name, task::run), intervalMillis, intervalMillis, TimeUnit.MILLISECONDS);
    }

    /** Runs a task once after the delay, on the thread of the periodic tasks. */
    public void schedule(long delayMillis, String name, Task task) {
        var _ = periodicThread.schedule(() -> runTimed(name, task), delayMillis, TimeUnit.MILLISECONDS);
    }

    private void runTimed(String name, Task task) {
        guard(name, task);
        idleSince = System.nanoTime();
    }

    /** Returns how long the thread of the periodic tasks was idle before the calling task. */
    public long idleNanos() {
        return System.nanoTime() - idleSince;
    }

    /** Runs a leadership change after all earlier ones. */
    public void runLeadershipChange(String name, Runnable change) {
        leadershipThread.execute(() -> guard(name, change::run));
    }

    /** Runs a leadership change after the delay. */
    public void scheduleLeadershipChange(long delayMillis, String name, Runnable change) {
        var _ = leadershipThread.schedule(() -> guard(name, change::run), delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Starts a thread for a task that runs until the replica closes. */
    public void startThread(String threadName, String name, Task task) {
        daemonThreads(threadName).newThread(() -> guard(name, task)).start();
    }

    private void guard(String name, Task task) {
        try {
            if (!closed) {
                task.run();
            }
        } catch (IOException e) {
            fatal.end(Fatal.Cause.LOG_IO, name + " failed, the data folder cannot be written: " + e, e);
        } catch (RuntimeException | Error e) {
            fatal.end(Fatal.Cause.DEFECT, name + " failed: " + e, e);
        }
    }

    /** Whether {@link #close} was called. If so, components are expected to stop. */
    public boolean isClosed() {
        return closed;
    }

    /**
     * Stops all tasks and waits for the running periodic task. Does not interrupt it, because an interrupt closes the
     * file that the task writes.
     */
    @Override
    public void close() {
        closed = true;
        periodicThread.shutdown();
        leadershipThread.shutdownNow();
        try {
            if (!periodicThread.awaitTermination(MAX_CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                periodicThread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Creates an executor that discards all tasks after its shutdown. */
    private static ScheduledExecutorService executor(String name) {
        return new ScheduledThreadPoolExecutor(1, daemonThreads(name), new ThreadPoolExecutor.DiscardPolicy());
    }

    public static ThreadFactory daemonThreads(String name) {
        return runnable -> {
            Thread thread = new Thread(runnable, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
