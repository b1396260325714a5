// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.kernel;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * One run of a process, with its clocks. While it is paused its tasks wait, as after SIGSTOP; once it is killed they are dropped. Its
 * monotonic clock has an origin of its own. Not thread-safe.
 */
public final class Host implements Executor {
    private static final long MAX_ORIGIN_NANOS = Duration.ofDays(100).toNanos();

    private final String name;
    private final Scheduler scheduler;
    private final long origin;
    private final List<Scheduler.Task> waiting = new ArrayList<>();
    private final List<Runnable> killActions = new ArrayList<>();
    private final Deadline.Ticker ticker = new Deadline.Ticker() {
        @Override
        public long nanoTime() {
            return Host.this.nanoTime();
        }
    };
    private long wallClockErrorMillis;
    private boolean paused;
    private boolean killed;

    Host(String name, Scheduler scheduler) {
        this.name = name;
        this.scheduler = scheduler;
        this.origin = scheduler.random().nextLong(-MAX_ORIGIN_NANOS, MAX_ORIGIN_NANOS);
    }

    /** The name of the machine, by which the network knows it. */
    public String name() {
        return name;
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    @Override
    public void execute(Runnable task) {
        var _ = scheduler.submit(this, 0, task);
    }

    /** Runs the task after the delay. */
    public Timer schedule(Duration delay, Runnable task) {
        return scheduler.submit(this, delay.toNanos(), task);
    }

    /** The monotonic clock. Only comparable with other values of this host. */
    public long nanoTime() {
        return origin + scheduler.nanoTime();
    }

    /** The monotonic clock, for deadlines of gRPC. */
    public Deadline.Ticker ticker() {
        return ticker;
    }

    /** The wall clock, in milliseconds since 1970. */
    public long epochMillis() {
        return scheduler.epochMillis() + wallClockErrorMillis;
    }

    /** Sets the wall clock ahead of the true time; behind it if the error is negative. */
    public void setWallClockError(Duration error) {
        wallClockErrorMillis = error.toMillis();
    }

    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
        waiting.forEach(scheduler::resubmit);
        waiting.clear();
    }

    /** Ends the process. Further calls have no effect. */
    public void kill() {
        if (!killed) {
            killed = true;
            waiting.clear();
            killActions.forEach(Runnable::run);
        }
    }

    /** Runs the action when the process is killed. It stands for the operating system, which closes sockets. */
    public void onKill(Runnable action) {
        killActions.add(action);
    }

    public boolean isPaused() {
        return paused && !killed;
    }

    public boolean isKilled() {
        return killed;
    }

    /** Returns whether the process runs its tasks. */
    public boolean isRunning() {
        return !paused && !killed;
    }

    /** Returns whether the task may run now, and keeps it if it has to wait. */
    boolean admit(Scheduler.Task task) {
        if (isPaused()) {
            waiting.add(task);
        }
        return isRunning();
    }

    @Override
    public String toString() {
        return name;
    }
}
