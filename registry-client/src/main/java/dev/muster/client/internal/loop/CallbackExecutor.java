// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks that may block, for example listeners of the application or disk access, on one daemon thread. Blocking
 * there does not delay keep-alives. The thread ends while there is no work. Thread-safe.
 */
public final class CallbackExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);
    private static final long IDLE_SECONDS = 5;

    private final ThreadPoolExecutor executor;

    /** {@code name} is the name of the thread. */
    public CallbackExecutor(String name) {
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

    /** Runs the waiting tasks, then ends the thread. */
    public void close() {
        executor.shutdown();
    }

    private static Thread thread(Runnable work, String name) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }
}
