// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Watches;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import dev.muster.cli.load.ClosedLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Measures how changes of one service reach its watchers. Under saturation, the result is the rate of events that reach
 * a watcher with their own revision; merged events count once. At a fixed rate, the result is the delay from the start
 * of a write to its event.
 *
 * <p>For saturation, 16 writes in flight change 500 instances, and the rate is the sum over all watchers. Muster merges changes under
 * this load, so it takes many more writes than it sends events to one watcher. Watchers use the protocol directly.
 */
final class WatchSuite implements ShareableSuite {
    private static final int WRITES_IN_FLIGHT = 16;
    static final int CHANGES_PER_SECOND = 20;
    /** The number of connections in the variant in which watchers share connections. */
    private static final int SHARED_CONNECTIONS = 4;

    /** The number of threads that read events. A single thread would be slower than the servers. */
    private static final int READERS = Runtime.getRuntime().availableProcessors();

    static final Duration QUIET_TIME = Duration.ofSeconds(1);
    private static final Instances WATCHED = Instances.ofOne("watched", 500);

    /** How fast the instances change. */
    private enum Load {
        SATURATED,
        PACED
    }

    /** A number of watchers, distributed over connections. */
    private record Variant(int watchers, int connections) {
        boolean shares() {
            return connections < watchers;
        }

        @Override
        public String toString() {
            return watchers
                    + (watchers == 1 ? " watcher" : " watchers")
                    + (shares() ? " on " + connections + " connections" : "");
        }
    }

    private final Variant variant;
    private final Load load;

    private WatchSuite(Variant variant, Load load) {
        this.variant = variant;
        this.load = load;
    }

    /** Each watcher with its own connection, as separate processes have, and the maximum number on few connections. */
    static List<Suite> all(Scale scale) {
        List<Variant> variants = new ArrayList<>();
        for (int watchers : scale.watchers()) {
            variants.add(new Variant(watchers, watchers));
        }
        int max = scale.watchers().get(scale.watchers().size() - 1);
        variants.add(new Variant(max, SHARED_CONNECTIONS));
        return variants.stream()
                .flatMap(variant -> Stream.of(Load.values()).<Suite>map(load -> new WatchSuite(variant, load)))
                .toList();
    }

    @Override
    public List<String> workloads() {
        return List.of(
                switch (load) {
                    case SATURATED -> "events to " + variant;
                    case PACED -> "delay of " + CHANGES_PER_SECOND + " changes/s to " + variant;
                });
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return switch (load) {
            case SATURATED -> scale.warmUp().plus(scale.time());
            case PACED -> scale.warmUp().plus(scale.timeAt(CHANGES_PER_SECOND));
        };
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        Scale scale = trial.scale();
        try (Target target = cluster.connect()) {
            WATCHED.fill(target);
            Watches watches = cluster.watches(cluster.leader());
            if (variant.shares() && !watches.sharesConnections()) {
                return;
            }
            Events events = new Events(variant.watchers(), WATCHED.count());
            List<AutoCloseable> watching = new ArrayList<>();
            try {
                watch(watches, events, watching);
                WarmUp warmUp = WarmUp.of(trial, cluster);
                Figures figures = switch (load) {
                    case SATURATED -> {
                        warmUp.settle(WarmUp.changes(target, WATCHED));
                        yield saturated(scale.time(), cluster, target, events);
                    }
                    case PACED -> {
                        warmUp.settleAtRate(target, WATCHED, CHANGES_PER_SECOND);
                        yield paced(scale.timeAt(CHANGES_PER_SECOND), cluster, target, events);
                    }
                };
                trial.report(workloads().get(0), warmUp.addTo(figures));
            } finally {
                for (AutoCloseable watchers : watching) {
                    watchers.close();
                }
            }
        }
    }

    /** Opens the watches and adds them to the list of resources to close. */
    private void watch(Watches watches, Events events, List<AutoCloseable> watching) throws Exception {
        int each = variant.watchers() / variant.connections();
        int readers = Math.min(READERS, variant.connections());
        for (int reader = 0; reader < readers; reader++) {
            int first = variant.connections() * reader / readers;
            int next = variant.connections() * (reader + 1) / readers;
            watching.add(watches.watch(
                    WATCHED.service(),
                    next - first,
                    each,
                    (watcher, id, revision) -> events.changed(first * each + watcher, id, revision)));
        }
    }

    private static Figures paced(Duration time, Cluster cluster, Target target, Events events)
            throws InterruptedException {
        events.reset();
        CpuUsage cpu = CpuUsage.start(cluster);
        long start = System.nanoTime();
        var _ = OpenLoop.run(CHANGES_PER_SECOND, time, number -> {
            events.sent((int) (number % WATCHED.count()));
            return WATCHED.update(target, number);
        });
        events.awaitQuiet(QUIET_TIME);
        Figures figures = Figures.of(Figure.P99_MILLIS, events.delayMillis(99))
                .and(Figure.P50_MILLIS, events.delayMillis(50))
                .and(Figure.EVENTS_PER_SECOND, events.perSecond(start));
        return cpu.addCompilersTo(cpu.addTo(figures, events.count()));
    }

    private static Figures saturated(Duration time, Cluster cluster, Target target, Events events)
            throws InterruptedException {
        events.reset();
        CpuUsage cpu = CpuUsage.start(cluster);
        long start = System.nanoTime();
        ClosedLoop.Result writes =
                ClosedLoop.run(WRITES_IN_FLIGHT, time, new AtomicLong(), number -> WATCHED.update(target, number));
        events.awaitQuiet(QUIET_TIME);
        Figures figures = Figures.of(Figure.EVENTS_PER_SECOND, events.perSecond(start))
                .and(Figure.OPERATIONS_PER_SECOND, writes.perSecond());
        return cpu.addCompilersTo(cpu.addTo(figures, events.count()));
    }
}
