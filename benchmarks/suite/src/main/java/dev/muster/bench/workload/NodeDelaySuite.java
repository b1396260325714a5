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

/**
 * Measures the delay from the start of a write to its event at each node. The followers are ordered by their delay, because a
 * leader may serve one of them first.
 */
final class NodeDelaySuite implements ShareableSuite {
    private static final int WATCHERS_OF_NODE = 10;
    private static final Instances WATCHED = Instances.ofOne("everywhere", 500);
    private static final List<String> PLACES = List.of("the leader", "the faster follower", "the slower follower");

    @Override
    public List<String> workloads() {
        return PLACES.stream().map(place -> "delay of watches at " + place).toList();
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(scale.time()).multipliedBy(2);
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
                trial.warmUp(target, WATCHED, WatchSuite.CHANGES_PER_SECOND);
                change(trial, cluster, target, nodes);
            } finally {
                for (AutoCloseable watchers : watching) {
                    watchers.close();
                }
            }
        }
    }

    /** The first of the nodes is the leader. */
    private void change(Trial trial, Cluster cluster, Target target, List<Events> nodes) throws InterruptedException {
        Duration time = trial.scale().time().multipliedBy(2);
        // A late event of the warm-up would count as the answer to a new write.
        TimeUnit.NANOSECONDS.sleep(WatchSuite.QUIET_TIME.toNanos());
        nodes.forEach(Events::reset);
        CpuUsage cpu = CpuUsage.start(cluster);
        var unused = OpenLoop.run(WatchSuite.CHANGES_PER_SECOND, time, number -> {
            nodes.forEach(events -> events.sent((int) (number % WATCHED.count())));
            return WATCHED.update(target, number);
        });
        for (Events events : nodes) {
            events.awaitQuiet(WatchSuite.QUIET_TIME.dividedBy(2));
        }
        nodes.subList(1, nodes.size()).sort(Comparator.comparingDouble(events -> events.delayMillis(50)));
        for (int place = 0; place < nodes.size(); place++) {
            String workload = workloads().get(place);
            if (trial.wants(workload)) {
                Events events = nodes.get(place);
                Figures figures = Figures.of(Figure.P50_MILLIS, events.delayMillis(50))
                        .and(Figure.P99_MILLIS, events.delayMillis(99));
                trial.report(workload, cpu.profile(figures, WatchSuite.CHANGES_PER_SECOND * time.toSeconds()));
            }
        }
    }
}
