// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The single thread that owns all mutable state of a client, with its timers. Tasks run one after the other in
 * submission order, never nested. An exception in one task does not affect the next. Thread-safe.
 */
public interface EventLoop {
    /**
     * Runs the task asynchronously. No task is dropped, because a caller may wait for its effect: tasks submitted after
     * the loop has ended run on the thread of a caller, still one at a time.
     */
    void execute(Runnable task);

    /** Runs the task after the delay, unless it is cancelled or the loop is closed before. */
    Timer schedule(Duration delay, Runnable task);

    /** The monotonic clock of the timers, in nanoseconds. */
    long nanoTime();

    /**
     * The wall clock, in milliseconds since 1970. Only for times that other processes read, never for decisions of this
     * one.
     */
    long epochMillis();

    /** Returns the deadline of a call, on the clock by which the channels of this client measure it. */
    default Deadline deadlineAfter(Duration time) {
        return Deadline.after(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns whether the caller runs on this loop, where it must not block. */
    boolean inLoop();

    /** Creates a worker for tasks that may block. {@code name} is the name of its thread. */
    Worker newWorker(String name);

    /** Runs a task that must not wait for any other one, on a worker of its own. */
    default void runOnNewWorker(String name, Runnable task) {
        Worker worker = newWorker(name);
        worker.execute(task);
        worker.close();
    }

    /** Ends the thread after the current task. */
    void close();

    /** A scheduled task. */
    interface Timer {
        /** Stands for a task that has not been scheduled. */
        Timer NONE = () -> {};

        /** Prevents the task from running. Does nothing if the task has run or was cancelled. */
        void cancel();
    }
}
