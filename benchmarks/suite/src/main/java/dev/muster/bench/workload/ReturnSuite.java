// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Wave;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;

/**
 * Measures how long many clients need to return after all nodes were killed, from the start of the nodes. When these serve, the
 * clients connect at the same moment, continue their sessions, and write until each has an acknowledged write.
 */
final class ReturnSuite implements Suite {
    private final int count;

    ReturnSuite(int count) {
        this.count = count;
    }

    @Override
    public List<String> workloads() {
        return List.of("return of " + count + " clients after a restart of all nodes");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Duration.ofSeconds(5 + count / 300);
    }

    @Override
    public int connections() {
        return count;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Clients clients = cluster.clients(count)) {
            var unusedFailures = Wave.gradual(clients, count);
            cluster.kill();
            long start = System.nanoTime();
            cluster.restart();
            var unused = Cluster.awaitReady(cluster);
            CpuUsage cpu = CpuUsage.start(cluster);
            long serving = System.nanoTime();
            int failures = Wave.sudden(clients, count);
            long end = System.nanoTime();
            Figures figures =
                    Figures.of(Figure.SECONDS, (end - start) / 1e9).and(Figure.SERVING_SECONDS, (end - serving) / 1e9);
            trial.report(workloads().get(0), cpu.addTotalsTo(figures, count).and(Figure.FAILURES, failures));
            cluster.kill();
        }
    }
}
