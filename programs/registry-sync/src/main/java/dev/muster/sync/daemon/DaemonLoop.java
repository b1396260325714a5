// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.daemon;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.muster.host.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the tasks of a daemon on its one thread. The first exception ends the daemon, because a defective daemon would
 * otherwise stay registered, and hold on to its checks or its lock without doing the work. Thread-safe.
 */
public final class DaemonLoop implements AutoCloseable {
    /** The capacity of the log queue. If nobody reads the log, further lines are dropped. */
    private static final int MAX_WAITING_LINES = 16_384;

    private final ScheduledExecutorService thread;
    private final Consumer<String> log;
    private final ExecutorService blocking = Executors.newCachedThreadPool(DaemonThreads.named("muster-call"));
    private final ExecutorService logger = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING_LINES),
            DaemonThreads.named("muster-log"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    public DaemonLoop(ScheduledExecutorService thread, Consumer<String> log) {
        this.thread = thread;
        this.log = log;
    }

    public void execute(Runnable task) {
        thread.execute(() -> guard(task));
    }

    /** Repeats the task until it is cancelled, or the thread is shut down. */
    public Future<?> repeat(Runnable task, long pauseMillis) {
        return thread.scheduleWithFixedDelay(() -> guard(task), 0, pauseMillis, TimeUnit.MILLISECONDS);
    }

    /** Runs a task directly, ending the daemon if it throws. The caller is already on the daemon's thread. */
    public void guard(Runnable task) {
        try {
            if (!failure.isDone()) {
                task.run();
            }
        } catch (RuntimeException | Error e) {
            failure.completeExceptionally(e);
        }
    }

    /** Returns the executor for blocking calls. It is unbounded, so the daemon has to limit their number. */
    public Executor blocking() {
        return blocking;
    }

    /** Writes a line for the operator, without waiting for its reader. */
    public void log(String line) {
        logger.execute(() -> log.accept(line));
    }

    /** Returns a future that fails when the daemon cannot go on. It never succeeds. */
    public CompletableFuture<Void> failure() {
        return failure.copy();
    }

    /** Waits up to a second for queued log lines. The owner has to shut down the daemon's thread first. */
    @Override
    public void close() {
        blocking.shutdownNow();
        logger.shutdown();
        var _ = Uninterruptibles.awaitTerminationUninterruptibly(logger, Duration.ofSeconds(1));
    }
}
