// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Timer;
import java.time.Duration;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The timers of a host, in the form in which a context of gRPC needs them for its deadline. It starts no thread. */
final class HostTimers extends ScheduledThreadPoolExecutor {
    private final Host host;

    HostTimers(Host host) {
        super(0, task -> {
            throw new IllegalStateException("a simulation has no threads (expected: only calls of schedule)");
        });
        this.host = host;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return new Scheduled(task, unit.toNanos(delay));
    }

    private final class Scheduled extends FutureTask<Boolean> implements ScheduledFuture<Boolean> {
        private final long dueNanos;
        private final Timer timer;

        Scheduled(Runnable task, long delayNanos) {
            super(task, true);
            this.dueNanos = host.nanoTime() + delayNanos;
            this.timer = host.schedule(Duration.ofNanos(delayNanos), this);
        }

        @Override
        protected void done() {
            timer.cancel();
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - host.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
