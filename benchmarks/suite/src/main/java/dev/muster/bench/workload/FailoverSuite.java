// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Waiting;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;

/**
 * Measures how long a cluster accepts no writes after the failure of its leader: the longest time between two
 * acknowledged writes around the failure, with one write in flight. Before each failure, all nodes are ready and have
 * been under load.
 */
final class FailoverSuite implements ShareableSuite {
    private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(3);
    /** How long the writer runs before each failure, and after the first write that succeeds again. */
    private static final Duration STEADY_TIME = Duration.ofSeconds(3);

    /** The duration of a failure, including the recovery of the node. */
    private static final Duration FAULT_DURATION = Duration.ofSeconds(10);

    private static final Instances WARM_UP = Instances.ofOne("warm-up", 100);

    private final Fault fault;
    private final List<Cluster.Kind> kinds;

    /** The failures of the leader. */
    private enum Fault {
        KILL("gap at kill -9 of the leader"),
        PAUSE("gap at SIGSTOP of the leader");

        private final String workload;

        Fault(String workload) {
            this.workload = workload;
        }
    }

    private FailoverSuite(Fault fault, List<Cluster.Kind> kinds) {
        this.fault = fault;
        this.kinds = kinds;
    }

    static FailoverSuite kills() {
        return new FailoverSuite(
                Fault.KILL,
                List.of(MusterCluster.KIND, EtcdCluster.KIND, EtcdCluster.SHORT_TIMEOUT, ZooKeeperCluster.KIND));
    }

    static FailoverSuite pauses() {
        return new FailoverSuite(Fault.PAUSE, List.of(MusterCluster.KIND, EtcdCluster.KIND));
    }

    @Override
    public List<String> workloads() {
        return List.of(fault.workload);
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return kinds;
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(FAULT_DURATION.multipliedBy(scale.faultsPerRound()));
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        try (Target target = cluster.connect()) {
            WARM_UP.fill(target);
            WarmUp.of(trial, cluster).settle(WarmUp.changes(target, WARM_UP));
        }
        try (SteadyWriter writer = SteadyWriter.start(cluster.writer())) {
            for (int i = 0; i < trial.scale().faultsPerRound(); i++) {
                trial.report(fault.workload, Figures.of(Figure.GAP_MILLIS, gap(cluster, writer)));
            }
        }
    }

    /**
     * Causes one failure. Returns the longest time without an acknowledged write, after the node has recovered and
     * caught up.
     */
    private double gap(Cluster cluster, SteadyWriter writer) throws Exception {
        writer.runFor(STEADY_TIME);
        int leader = cluster.leader();
        Node node = cluster.nodes().get(leader);
        writer.resetLongestPause();
        switch (fault) {
            case KILL -> node.kill();
            case PAUSE -> node.pause();
        }
        writer.awaitWrite(RETURN_TIMEOUT);
        writer.runFor(STEADY_TIME);
        double gap = writer.longestPauseMillis();
        switch (fault) {
            case KILL -> node.restart();
            case PAUSE -> node.resume();
        }
        Waiting.until("the node is back", RETURN_TIMEOUT, () -> cluster.hasCaughtUp(leader, cluster.leader()));
        return gap;
    }
}
