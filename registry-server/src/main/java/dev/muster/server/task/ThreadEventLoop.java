// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.task;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The {@link EventLoop} for production: one daemon thread and the clock {@link System#nanoTime()}. Thread-safe. */
public final class ThreadEventLoop implements EventLoop {
    private final String name;
    private final TaskFailureListener failures;
    private final ScheduledThreadPoolExecutor executor;

    /** Starts the loop; {@code name} identifies its thread and its failures. */
    public ThreadEventLoop(String name, TaskFailureListener failures) {
        this.name = name;
        this.failures = failures;
        this.executor = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, "muster-" + name);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(new GuardedTask(name, failures, task));
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = executor.schedule(new GuardedTask(name, failures, task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
