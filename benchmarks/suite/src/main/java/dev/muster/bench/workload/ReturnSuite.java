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
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Measures how long many clients need to return after all nodes were killed, from the start of the nodes. When these serve, the
 * clients connect at the same moment, continue their sessions, and write until each has an acknowledged write. They use the
 * protocol directly. For ZooKeeper they are plain sockets, which cost less than gRPC channels.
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
                Clients clients = cluster.clients(Clients.Habit.WRITING).create(0, count)) {
            var _ = Wave.gradual(clients, count);
            trial.report(
                    workloads().get(0),
                    restart(cluster, count, () -> CpuUsage.start(cluster), () -> Wave.sudden(clients, count)));
            cluster.kill();
        }
    }

    /**
     * Kills and starts all nodes, and measures the return of the clients. The CPU time counts from when the nodes serve.
     *
     * @param wave lets all clients write, and returns the number of failed attempts
     */
    static Figures restart(Cluster cluster, int count, Supplier<CpuUsage> usage, Callable<Integer> wave)
            throws Exception {
        cluster.kill();
        long start = System.nanoTime();
        cluster.restart();
        var _ = Cluster.awaitReady(cluster);
        CpuUsage cpu = usage.get();
        long serving = System.nanoTime();
        int failures = wave.call();
        long end = System.nanoTime();
        Figures figures =
                Figures.of(Figure.SECONDS, (end - start) / 1e9).and(Figure.SERVING_SECONDS, (end - serving) / 1e9);
        return cpu.addTotalsTo(figures, count).and(Figure.FAILURES, failures);
    }
}
