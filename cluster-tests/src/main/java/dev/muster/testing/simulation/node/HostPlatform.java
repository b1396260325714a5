// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.node;

import dev.muster.server.peer.NodeConnector;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.Platform;
import dev.muster.server.task.TaskFailureListener;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Timer;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/**
 * The clocks, threads and channels of a simulated process. A task that is handed to another thread starts a little later, so the seed
 * also decides which thread wins a race. A task that throws ends the run.
 */
record HostPlatform(Host host, SimulatedNetwork network) implements Platform, NodeConnector {
    private static final long LONGEST_HANDOVER_NANOS = 200_000;

    @Override
    public long nanos() {
        return host.nanoTime();
    }

    @Override
    public long epochMillis() {
        return host.epochMillis();
    }

    @Override
    public Executor executor() {
        return task -> schedule(Duration.ofNanos(handoverNanos()), task);
    }

    @Override
    public Executor connectionThread() {
        return host;
    }

    @Override
    public EventLoop newLoop(String name) {
        return new Loop();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = host.schedule(delay, task);
    }

    @Override
    public <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future, Duration timeout) {
        if (!future.isDone()) {
            Timer timer = host.schedule(timeout, () -> future.completeExceptionally(new TimeoutException()));
            var _ = future.whenComplete((value, failure) -> timer.cancel());
        }
        return future;
    }

    @Override
    public TaskFailureListener failures() {
        return (task, cause) -> {
            throw new AssertionError("task " + task + " of " + host + " failed", cause);
        };
    }

    @Override
    public ManagedChannel connect(String address) {
        return network.connect(host, address);
    }

    @Override
    public Deadline.Ticker ticker() {
        return host.ticker();
    }

    private long handoverNanos() {
        return host.scheduler().random().nextLong(LONGEST_HANDOVER_NANOS);
    }

    private final class Loop implements EventLoop {
        /** The time of the newest task that was handed over. Later ones must not overtake it. */
        private long lastStart = Long.MIN_VALUE;

        private boolean closed;

        @Override
        public long nanos() {
            return host.nanoTime();
        }

        @Override
        public void execute(Runnable task) {
            lastStart = Math.max(lastStart, nanos() + handoverNanos());
            schedule(Duration.ofNanos(lastStart - nanos()), task);
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            var _ = host.schedule(delay, () -> {
                if (!closed) {
                    task.run();
                }
            });
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
