// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * An event loop with a simulated clock. Time advances only in {@link #advance} and {@link #stall}. Tasks run in {@link
 * #run()} and {@link #advance}, at their scheduled time, on the thread of the caller.
 */
public final class FakeEventLoop implements EventLoop {
    private record Task(long at, long order, Runnable body) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::order));
    private final List<Throwable> failures = new ArrayList<>();
    private long now = 1_000_000_000L;
    private long order;

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public synchronized void execute(Runnable task) {
        tasks.add(new Task(now, order++, task));
    }

    @Override
    public synchronized void schedule(Duration delay, Runnable task) {
        tasks.add(new Task(now + delay.toNanos(), order++, task));
    }

    @Override
    public synchronized void close() {
        tasks.clear();
    }

    /** Runs all tasks that are due now. */
    public void run() {
        runUntil(now);
    }

    /** Advances the clock and runs each task when it is due. */
    public void advance(Duration time) {
        runUntil(now + time.toNanos());
    }

    /** Advances the clock without running tasks, as if the process had been suspended. */
    public void stall(Duration time) {
        now += time.toNanos();
    }

    /** The number of tasks that are queued or scheduled. */
    public synchronized int waitingTasks() {
        return tasks.size();
    }

    /** Everything that tasks have thrown. */
    public List<Throwable> failures() {
        return failures;
    }

    private void runUntil(long end) {
        for (Task task = next(end); task != null; task = next(end)) {
            now = Math.max(now, task.at());
            new GuardedTask("fake", (name, cause) -> failures.add(cause), task.body()).run();
        }
        now = Math.max(now, end);
    }

    private synchronized @Nullable Task next(long end) {
        return tasks.isEmpty() || tasks.peek().at() > end ? null : tasks.poll();
    }
}
