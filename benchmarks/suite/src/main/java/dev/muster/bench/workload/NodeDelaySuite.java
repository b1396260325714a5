// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Waiting;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures the delay from the start of a write to its event at each node. The followers are ordered by their delay, because a
 * leader may serve one of them first. Each node has 10 watchers of one service.
 *
 * <p>The delay is measured twice, over at least 1,000 changes: after the warm-up, and right after the last acknowledgement of a burst. In
 * the burst, 10 clients register 100,000 instances of other services, one client after the other, with 1,000 registrations in flight.
 * The instances stay until the end of the measurement.
 */
final class NodeDelaySuite implements ShareableSuite {
    private static final int WATCHERS_OF_NODE = 10;
    private static final Instances WATCHED = Instances.ofOne("everywhere", 500);
    private static final List<String> PLACES = List.of("the leader", "the faster follower", "the slower follower");

    private static final List<String> WARM =
            PLACES.stream().map(place -> "delay of watches at " + place).toList();
    private static final List<String> AFTER_BURST =
            WARM.stream().map(workload -> workload + ", after a burst").toList();

    /** ZooKeeper ends a session with one transaction, which has no room for all instances of a burst. */
    private static final int BURST_CLIENTS = 10;

    /** The rate after a burst is always low, because a system may start its deferred work only when it has few writes. */
    private static final int CALM_RATE = WatchSuite.CHANGES_PER_SECOND;

    @Override
    public List<String> workloads() {
        return Stream.concat(WARM.stream(), AFTER_BURST.stream()).toList();
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return lengthOf(workloads(), scale);
    }

    @Override
    public Duration lengthOf(List<String> selected, Scale scale) {
        Duration length = scale.warmUp().plus(WatchSuite.QUIET_TIME);
        if (WARM.stream().anyMatch(selected::contains)) {
            length = length.plus(scale.timeAt(scale.watchRate()));
        }
        if (AFTER_BURST.stream().anyMatch(selected::contains)) {
            length = length.plus(Instances.fillDuration(scale.fleetSize())).plus(scale.timeAt(CALM_RATE));
        }
        return length;
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        List<AutoCloseable> watching = new ArrayList<>();
        try (Target target = cluster.connect()) {
            WATCHED.fill(target);
            int leader = cluster.leader();
            List<Events> nodes = new ArrayList<>();
            try {
                for (int i = 0; i < PLACES.size(); i++) {
                    Events events = new Events(WATCHERS_OF_NODE, WATCHED.count());
                    nodes.add(events);
                    int node = (leader + i) % PLACES.size();
                    Waiting.until(
                            "the node has all instances",
                            Cluster.START_TIMEOUT,
                            () -> cluster.hasCaughtUp(node, leader));
                    watching.add(cluster.watches(node).watch(WATCHED.service(), WATCHERS_OF_NODE, 1, events));
                }
                measureDelays(trial, cluster, target, nodes);
            } finally {
                for (AutoCloseable watchers : watching) {
                    watchers.close();
                }
            }
        }
    }

    /** The first of the nodes is the leader. */
    private static void measureDelays(Trial trial, Cluster cluster, Target target, List<Events> nodes)
            throws Exception {
        WarmUp warmUp = WarmUp.of(trial, cluster);
        int rate = trial.scale().watchRate();
        warmUp.settleAtRate(target, WATCHED, rate);
        // A late event of the warm-up would count as the answer to a new write.
        TimeUnit.NANOSECONDS.sleep(WatchSuite.QUIET_TIME.toNanos());
        if (WARM.stream().anyMatch(trial::wants)) {
            report(trial, WARM, change(trial.scale(), rate, cluster, target, nodes), warmUp);
        }
        if (AFTER_BURST.stream().anyMatch(trial::wants)) {
            List<Target> clients = new ArrayList<>();
            try {
                burst(cluster, trial.scale().fleetSize(), clients);
                report(trial, AFTER_BURST, change(trial.scale(), CALM_RATE, cluster, target, nodes), warmUp);
            } finally {
                clients.parallelStream().forEach(Target::close);
            }
        }
    }

    /** Registers the instances, and adds their clients to the list of resources to close. */
    private static void burst(Cluster cluster, int instances, List<Target> clients) throws Exception {
        for (int i = 0; i < BURST_CLIENTS; i++) {
            clients.add(cluster.connect(BURST_CLIENTS));
        }
        for (int i = 0; i < BURST_CLIENTS; i++) {
            Instances.inServices("burst-" + i, instances / BURST_CLIENTS).fill(clients.get(i));
        }
    }

    /** Returns the figures in the order of the places. */
    private static List<Figures> change(Scale scale, int rate, Cluster cluster, Target target, List<Events> nodes)
            throws InterruptedException {
        Duration time = scale.timeAt(rate);
        nodes.forEach(Events::reset);
        CpuUsage cpu = CpuUsage.start(cluster);
        OpenLoop.Result writes = OpenLoop.run(rate, time, number -> {
            nodes.forEach(events -> events.sent((int) (number % WATCHED.count())));
            return WATCHED.update(target, number);
        });
        for (Events events : nodes) {
            events.awaitQuiet(WatchSuite.QUIET_TIME.dividedBy(2));
        }
        nodes.subList(1, nodes.size()).sort(Comparator.comparingDouble(events -> events.delayMillis(50)));
        return nodes.stream()
                .map(events -> Figures.of(Figure.P50_MILLIS, events.delayMillis(50))
                        .and(Figure.P99_MILLIS, events.delayMillis(99))
                        .and(Figure.LONGEST_MILLIS, events.delayMillis(100))
                        .and(Figure.OPERATIONS_PER_SECOND, writes.perSecond()))
                .map(figures -> cpu.profile(cpu.addCompilersTo(figures), rate * time.toSeconds()))
                .toList();
    }

    private static void report(Trial trial, List<String> workloads, List<Figures> places, WarmUp warmUp) {
        for (int place = 0; place < places.size(); place++) {
            if (trial.wants(workloads.get(place))) {
                trial.report(workloads.get(place), warmUp.addTo(places.get(place)));
            }
        }
    }
}
