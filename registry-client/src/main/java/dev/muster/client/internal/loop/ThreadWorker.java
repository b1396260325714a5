// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A worker with one daemon thread, which ends while there is no work. Thread-safe. */
final class ThreadWorker implements Worker {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadWorker.class);
    private static final long IDLE_SECONDS = 5;

    private final ThreadPoolExecutor executor;

    /** {@code name} is the name of the thread. */
    ThreadWorker(String name) {
        executor = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> thread(work, name));
        executor.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("a task was submitted after the client was closed", e);
        }
    }

    @Override
    public void close() {
        executor.shutdown();
    }

    /** Returns whether the worker is closed and has run its last task. */
    boolean hasEnded() {
        return executor.isTerminated();
    }

    private static Thread thread(Runnable work, String name) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }
}
