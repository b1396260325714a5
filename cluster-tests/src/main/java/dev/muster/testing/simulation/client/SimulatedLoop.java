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
    private @Nullable SimulatedWorker running;
    private boolean closed;

    public SimulatedLoop(Host host) {
        this.host = host;
    }

    @Override
    public void execute(Runnable task) {
        host.execute(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return host.schedule(delay, () -> {
            if (!closed) {
                task.run();
            }
        })::cancel;
    }

    @Override
    public long nanoTime() {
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
            var unused = host.schedule(busy, this::end);
        }

        private void end() {
            tasks.remove();
            if (!tasks.isEmpty()) {
                begin();
            }
        }
    }
}
