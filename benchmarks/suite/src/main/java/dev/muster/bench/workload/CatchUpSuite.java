// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Ports;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Waiting;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;

/** Measures the time from the start of a follower until it has applied the writes that it has missed. */
final class CatchUpSuite implements Suite {

    private final Instances missed;

    CatchUpSuite(int writes) {
        this.missed = Instances.inServices("missed", writes);
    }

    @Override
    public List<String> workloads() {
        return List.of("catch-up after " + missed.count() + " writes");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Instances.fillDuration(missed.count()).plusSeconds(10);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Target target = cluster.connect()) {
            int follower = (cluster.leader() + 1) % Ports.NODES;
            Node node = cluster.nodes().get(follower);
            node.kill();
            missed.fill(target);
            int leader = cluster.leader();
            long start = System.nanoTime();
            node.restart();
            CpuUsage cpu = CpuUsage.start(cluster);
            Waiting.until(
                    "the follower has caught up", Cluster.START_TIMEOUT, () -> cluster.hasCaughtUp(follower, leader));
            trial.report(
                    workloads().get(0),
                    cpu.addTotalsTo(Figures.of(Figure.SECONDS, (System.nanoTime() - start) / 1e9), missed.count()));
            cluster.kill();
        }
    }
}
