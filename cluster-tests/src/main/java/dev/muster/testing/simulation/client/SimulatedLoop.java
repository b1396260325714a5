// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Worker;
import dev.muster.testing.simulation.kernel.Host;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The event loop of a client on a simulated host, and its workers. Not thread-safe. */
public final class SimulatedLoop implements EventLoop {
    private final Host host;
    private final SimulatedHeap heap;
    private @Nullable SimulatedWorker running;
    private boolean isRestarting;
    private boolean closed;

    public SimulatedLoop(Host host) {
        this.host = host;
        this.heap = new SimulatedHeap(host.scheduler());
    }

    @Override
    public void execute(Runnable task) {
        heap.allocateInAnyTask();
        host.execute(() -> heap.run(task));
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        heap.allocateInAnyTask();
        return host.schedule(delay, () -> {
            if (!closed) {
                heap.run(task);
            }
        })::cancel;
    }

    /** A restart without a simulated error hides a defect of the client, so it ends the run. */
    @Override
    public void restart(Supervisor supervisor) {
        isRestarting = true;
        var _ = host.schedule(Duration.ofNanos(supervisor.pauseNanos()), () -> {
            if (!(supervisor.failure() instanceof OutOfMemoryError)) {
                throw new AssertionError("a task of the client on " + host + " has failed", supervisor.failure());
            }
            isRestarting = false;
            // The real loop closes the sockets that a failed release leaves.
            supervisor.release();
            heap.run(supervisor::rebuild);
        });
    }

    /** Returns whether the client waits for a restart. */
    boolean isRestarting() {
        return isRestarting;
    }

    SimulatedHeap heap() {
        return heap;
    }

    @Override
    public long nanoTime() {
        SimulatedHeap.allocate();
        return host.nanoTime();
    }

    @Override
    public long epochMillis() {
        return host.epochMillis();
    }

    @Override
    public Deadline deadlineAfter(Duration time) {
        return Deadline.after(time.toNanos(), TimeUnit.NANOSECONDS, host.ticker());
    }

    /** The simulation has one thread, which must never block. */
    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public Worker newWorker(String name) {
        SimulatedHeap.allocate();
        return new SimulatedWorker();
    }

    @Override
    public void close() {
        closed = true;
    }

    /** Lets the callback that is running take this time: its worker begins no other task until then. */
    void keepBusy(Duration time) {
        if (running == null) {
            throw new AssertionError("a callback runs on the event loop of " + host + " (expected: on a worker)");
        }
        running.busy = running.busy.plus(time);
    }

    private final class SimulatedWorker implements Worker {
        /** The first one is running, or its time has not passed yet. */
        private final Queue<Runnable> tasks = new ArrayDeque<>();

        private Duration busy = Duration.ZERO;
        private boolean accepting = true;

        @Override
        public void execute(Runnable task) {
            SimulatedHeap.allocate();
            if (accepting) {
                tasks.add(task);
                if (tasks.size() == 1) {
                    host.execute(this::begin);
                }
            }
        }

        @Override
        public void close() {
            accepting = false;
        }

        private void begin() {
            busy = Duration.ZERO;
            running = this;
            tasks.element().run();
            running = null;
            var _ = host.schedule(busy, this::end);
        }

        private void end() {
            tasks.remove();
            if (!tasks.isEmpty()) {
                begin();
            }
        }
    }
}
