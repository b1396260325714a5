// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.cli.load.ClosedLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The warm-up of one workload, with one rule for all systems: the load runs in windows of 5 s, until the JIT compilers have taken less
 * than 5 % of the CPU time of the servers and less than 5 % of that of the load generator in one window, or until {@link Scale#warmUp}
 * is over.
 *
 * <p>A workload with a low load first gets a high load, for at most half of the time. A low load alone does not make a JVM compile all
 * hot methods, and after a large change of the load it compiles methods again. Not thread-safe.
 */
final class WarmUp {
    /** The requests in flight of a high load. */
    static final int HIGH_LOAD = 64;

    private static final Duration WINDOW = Duration.ofSeconds(5);
    /** In a shorter time, a system may complete no operation. */
    private static final Duration SHORTEST_WINDOW = Duration.ofSeconds(1);

    private static final double SETTLED_PERCENT = 5;

    private final Duration maximum;
    private final Meter meter;
    private Duration spent = Duration.ZERO;

    /** Loads a system for about the given time. */
    interface Load {
        void run(Duration time) throws InterruptedException;
    }

    /** Runs a load, and observes the compilers. */
    interface Meter {
        Window observe(Load load, Duration time) throws InterruptedException;
    }

    /** How long a load has run, and the share of the compilers in the CPU time of the servers and of the load generator. */
    record Window(Duration length, double serverPercent, double clientPercent) {
        boolean isSettled() {
            return serverPercent < SETTLED_PERCENT && clientPercent < SETTLED_PERCENT;
        }
    }

    WarmUp(Duration maximum, Meter meter) {
        this.maximum = maximum;
        this.meter = meter;
    }

    /** Creates a warm-up for clients that run in this process. */
    static WarmUp of(Trial trial, Cluster cluster) {
        return new WarmUp(trial.scale().warmUp(), (load, time) -> {
            CpuUsage cpu = CpuUsage.start(cluster);
            long start = System.nanoTime();
            load.run(time);
            return new Window(
                    Duration.ofNanos(System.nanoTime() - start),
                    cpu.serverCompilerPercent(),
                    cpu.clientCompilerPercent());
        });
    }

    /** A high load that changes registered instances. */
    static Load changes(Target target, Instances instances) {
        AtomicLong numbers = new AtomicLong();
        return time -> {
            var _ = ClosedLoop.run(HIGH_LOAD, time, numbers, number -> instances.update(target, number));
        };
    }

    /** Runs the load until the compilers have settled, or the time of the warm-up is over. */
    void settle(Load load) throws InterruptedException {
        settle(load, maximum);
    }

    private void settle(Load load, Duration end) throws InterruptedException {
        while (end.minus(spent).compareTo(SHORTEST_WINDOW) >= 0) {
            Window window = meter.observe(load, Collections.min(List.of(WINDOW, end.minus(spent))));
            spent = spent.plus(window.length());
            if (window.isSettled()) {
                return;
            }
        }
    }

    /** Settles the compilers with a high load, and then with the low load of the workload. */
    void settleBoth(Load high, Load low) throws InterruptedException {
        settle(high, maximum.dividedBy(2));
        settle(low);
    }

    /** Like {@link #settleBoth}, for a workload that changes the instances at a fixed rate. */
    void settleAtRate(Target target, Instances instances, int perSecond) throws InterruptedException {
        settleBoth(changes(target, instances), time -> {
            var _ = OpenLoop.run(perSecond, time, number -> instances.update(target, number));
        });
    }

    /** Adds how long the warm-up has taken. */
    Figures addTo(Figures figures) {
        return figures.and(Figure.WARM_UP_SECONDS, spent.toMillis() / 1000.0);
    }
}
