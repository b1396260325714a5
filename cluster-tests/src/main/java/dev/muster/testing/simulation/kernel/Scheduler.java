// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.kernel;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs all tasks of a simulation on the calling thread, in virtual time. A task takes no time. Tasks of one instant run in the order in
 * which they were submitted, so the seed decides everything. An exception of a task ends the run. Not thread-safe.
 */
public final class Scheduler {
    /** Far more than any burst of work. More tasks at one instant are a busy loop. */
    private static final int MAX_TASKS_AT_ONE_INSTANT = 200_000;

    /** Later than the end of any run, and far from an overflow. */
    private static final long NEVER_NANOS = Long.MAX_VALUE / 4;

    /** The wall clock begins on one of so many days, at any time of the day. */
    private static final Duration FIRST_DAYS = Duration.ofDays(1_000);

    /** 1 January 2027. */
    private static final long FIRST_DAY_MILLIS = 1_798_761_600_000L;

    private final long seed;
    private final SplittableRandom random;
    private final long startMillis;
    private final Queue<Task> due = new ArrayDeque<>();
    private final PriorityQueue<Task> later = new PriorityQueue<>();
    private final Trace trace;
    private final Map<String, Long> counts = new TreeMap<>();
    private long now;
    private long submitted;
    private int tasksAtThisInstant;
    private @Nullable Host running;

    /** A task with its time. Without a host it belongs to the simulation itself. */
    static final class Task implements Timer, Comparable<Task> {
        private final long time;
        private final long order;
        private final @Nullable Host host;
        private @Nullable Runnable work;

        private Task(long time, long order, @Nullable Host host, Runnable work) {
            this.time = time;
            this.order = order;
            this.host = host;
            this.work = work;
        }

        @Override
        public void cancel() {
            work = null;
        }

        @Override
        public int compareTo(Task other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(order, other.order);
        }
    }

    public Scheduler(long seed) {
        this(seed, new Trace(false));
    }

    public Scheduler(long seed, Trace trace) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.startMillis = FIRST_DAY_MILLIS + random.nextLong(FIRST_DAYS.toMillis());
        this.trace = trace;
    }

    public long seed() {
        return seed;
    }

    /** The time since the start of the run. */
    public long nanoTime() {
        return now;
    }

    /** The true wall clock, in milliseconds since 1970. */
    public long epochMillis() {
        return startMillis + now / 1_000_000;
    }

    /** The only source of chance. */
    public RandomGenerator random() {
        return random;
    }

    /** Returns a random time, at least {@code least} and less than {@code most}. */
    public Duration between(Duration least, Duration most) {
        return Duration.ofNanos(random.nextLong(least.toNanos(), most.toNanos()));
    }

    /** Starts a process. A process that is started again is a new host with the same name. */
    public Host newHost(String name) {
        return new Host(name, this);
    }

    /** The process whose task is running; null in a task of the simulation itself. */
    public @Nullable Host running() {
        return running;
    }

    /** Runs a task of the simulation itself after the delay. */
    public Timer schedule(Duration delay, Runnable task) {
        return submit(null, delay.toNanos(), task);
    }

    Timer submit(@Nullable Host host, long delayNanos, Runnable work) {
        Task task = new Task(now + Math.max(0, Math.min(delayNanos, NEVER_NANOS)), submitted++, host, work);
        (task.time == now ? due : later).add(task);
        return task;
    }

    /** Takes back a task that has waited for a paused host. */
    void resubmit(Task task) {
        due.add(task);
    }

    /** Lets this time pass. */
    public void runFor(Duration time) {
        var _ = runUntil(() -> false, time);
    }

    /** Runs until the condition holds, but for no longer than the limit. Returns whether it holds. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long end = now + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (due.isEmpty() && !advance(end)) {
                now = end;
                return condition.getAsBoolean();
            }
            run(due.remove());
        }
        return true;
    }

    /** Moves the clock to the next tasks, unless they come after the end. */
    private boolean advance(long end) {
        Task next = later.peek();
        if (next == null || next.time > end) {
            return false;
        }
        now = next.time;
        tasksAtThisInstant = 0;
        for (; next != null && next.time == now; next = later.peek()) {
            due.add(later.remove());
        }
        return true;
    }

    private void run(Task task) {
        Runnable work = task.work;
        if (work == null || (task.host != null && !task.host.admit(task))) {
            return;
        }
        if (++tasksAtThisInstant > MAX_TASKS_AT_ONE_INSTANT) {
            throw new IllegalStateException("a busy loop at " + task.host + ": " + work + " (expected: time passes)");
        }
        trace.step(now, task.order);
        running = task.host;
        try {
            work.run();
        } finally {
            running = null;
        }
    }

    /** Adds a line to the trace. */
    public void trace(String who, String what) {
        trace.add(now, who, what);
    }

    /** What has happened so far. */
    public Trace trace() {
        return trace;
    }

    /** Counts a fault or an outcome, so that a run can tell what it has never reached. */
    public void count(String kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    /** How often each kind was counted. */
    public Map<String, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }
}
