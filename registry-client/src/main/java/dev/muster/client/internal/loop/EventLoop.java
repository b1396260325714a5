// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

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

    /**
     * Calls the listener with the value or the original failure when the future completes, on the thread that completes it. An
     * {@link Error} of an earlier stage, and any exception of the listener, go to {@link #fail}; a plain {@code whenComplete} would hide
     * them in a future.
     */
    default <T> void whenDone(
            CompletableFuture<T> future, BiConsumer<? super @Nullable T, ? super @Nullable Throwable> listener) {
        var unused = future.whenComplete((value, wrapped) -> {
            try {
                Throwable failure = wrapped == null ? null : Futures.unwrap(wrapped);
                if (failure instanceof Error) {
                    fail(failure);
                } else {
                    listener.accept(value, failure);
                }
            } catch (Throwable e) {
                fail(e);
            }
        });
    }

    /** Reports an unexpected failure, which may have left the state of the loop's tasks inconsistent. Never throws. */
    default void fail(Throwable failure) {
        FailureLog.unexpected(failure);
    }

    /** Passes the failures of the loop itself and of its workers to the supervisor. */
    default void superviseBy(Supervisor supervisor) {}

    /**
     * Calls {@link Supervisor#release} and {@link Supervisor#rebuild} on the loop, after the supervisor's pause. Tasks and timers that
     * are older may be dropped.
     */
    default void restart(Supervisor supervisor) {
        schedule(Duration.ofNanos(supervisor.pauseNanos()), () -> {
            supervisor.release();
            supervisor.rebuild();
        });
    }

    /** Ends the thread after the current task. */
    void close();

    /** Waits at most for this time until the threads of the closed loop and of its closed workers have ended. */
    default void awaitTermination(Duration limit) {}

    /** Replaces the state of a loop after a failure. No method throws. */
    interface Supervisor {
        /**
         * Handles an unexpected failure that may have left the loop's state inconsistent; see {@link EventLoop#fail}. Does not allocate
         * memory.
         */
        void fail(Throwable failure);

        /** Returns the last failure; null before the first one. */
        @Nullable
        Throwable failure();

        /** Returns the pause before the next restart. Does not allocate memory. */
        long pauseNanos();

        /** Releases what the failed state holds. */
        void release();

        /** Creates the new state. */
        void rebuild();
    }

    /** A scheduled task. */
    interface Timer {
        /** Stands for a task that has not been scheduled. */
        Timer NONE = () -> {};

        /** Prevents the task from running. Does nothing if the task has run or was cancelled. */
        void cancel();
    }
}
