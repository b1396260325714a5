// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.LinkedList;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker with one daemon thread, which exits when it is idle. If the process cannot start a thread, the tasks stay queued until it
 * can, and the caller gets no exception. Thread-safe.
 */
final class ThreadWorker implements Worker {
    /** The delay before a failed start of the thread is retried. */
    static final Duration PAUSE = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(ThreadWorker.class);
    private static final Duration IDLE_TIME = Duration.ofSeconds(5);

    private final String name;
    private final EventLoop loop;
    private final ThreadFactory threads;

    @SuppressWarnings(
            "JdkObsolete") // Justification: an ArrayDeque loses its elements if it runs out of memory while it grows.
    @GuardedBy("this")
    private final Queue<Runnable> tasks = new LinkedList<>();

    @GuardedBy("this")
    private @Nullable Thread thread;

    /** Whether the last attempt to start a thread has failed. */
    @GuardedBy("this")
    private boolean waitsForThread;

    /** Whether a thread is running and taking tasks. */
    @GuardedBy("this")
    private boolean running;

    @GuardedBy("this")
    private boolean closed;

    /** {@code name} is the name of the thread. */
    ThreadWorker(String name, EventLoop loop) {
        this(name, loop, Thread::new);
    }

    ThreadWorker(String name, EventLoop loop, ThreadFactory threads) {
        this.name = name;
        this.loop = loop;
        this.threads = threads;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (closed) {
            LOG.debug("a task for {} was submitted after the client was closed", name);
        } else {
            tasks.add(task);
            notifyAll();
            if (!waitsForThread) {
                startIfNeeded();
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }

    /** Returns whether the worker is closed, has run its last task, and its thread has ended. */
    synchronized boolean hasEnded() {
        return closed && tasks.isEmpty() && (thread == null || !thread.isAlive());
    }

    /** Returns the latest thread; empty if there has been none. */
    synchronized Optional<Thread> thread() {
        return Optional.ofNullable(thread);
    }

    /** Starts a thread if tasks wait and there is none. Repeats that after a pause if it fails. */
    synchronized void startIfNeeded() {
        if (running || tasks.isEmpty()) {
            return;
        }
        try {
            Thread next = threads.newThread(this::work);
            next.setName(name);
            next.setDaemon(true);
            next.start();
            thread = next;
            running = true;
            waitsForThread = false;
        } catch (OutOfMemoryError e) {
            retryLater(e);
        }
    }

    @GuardedBy("this")
    private void retryLater(OutOfMemoryError shortage) {
        try {
            loop.schedule(PAUSE, this::startIfNeeded);
            if (!waitsForThread) {
                waitsForThread = true;
                LOG.warn("the thread {} cannot start; its tasks wait until it can: {}", name, shortage.getMessage());
            }
        } catch (OutOfMemoryError e) {
            // The restart of the loop makes the next attempt.
            loop.fail(e);
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (Throwable e) {
                loop.fail(e);
            }
            // Clear the interrupt flag, so that an interrupt meant for that task does not affect the next.
            var unused = Thread.interrupted();
        }
    }

    /** Waits for the next task, for at most the idle time. Returns null if the thread has to exit. */
    @SuppressWarnings(
            "WaitNotInLoop") // Justification: after an early return the thread ends, and the next task starts another.
    private synchronized @Nullable Runnable next() {
        if (tasks.isEmpty() && !closed) {
            try {
                wait(IDLE_TIME.toMillis());
            } catch (InterruptedException | OutOfMemoryError e) {
                // The thread exits early. At a full heap, an interrupt arrives as an OutOfMemoryError.
            }
        }
        running = !tasks.isEmpty();
        return tasks.poll();
    }
}
