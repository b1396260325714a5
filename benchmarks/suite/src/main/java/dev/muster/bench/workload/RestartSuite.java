// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Wave;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures how long three killed nodes need until all are ready, some seconds after 5,000 clients have opened a session and registered. */
final class RestartSuite implements Suite {

    private static final int CLIENTS = 5_000;
    private static final int COMMANDS = 2 * CLIENTS;
    private static final Duration IDLE = Duration.ofSeconds(6);

    @Override
    public List<String> workloads() {
        return List.of("start with " + COMMANDS + " commands");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return IDLE.plusSeconds(15);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Clients clients = cluster.clients(Clients.Habit.WRITING).create(0, CLIENTS)) {
            var unusedFailures = Wave.gradual(clients, CLIENTS);
            TimeUnit.NANOSECONDS.sleep(IDLE.toNanos());
            cluster.kill();
            long start = System.nanoTime();
            cluster.restart();
            CpuUsage cpu = CpuUsage.start(cluster);
            var _ = Cluster.awaitReady(cluster);
            trial.report(
                    workloads().get(0),
                    cpu.addTotalsTo(Figures.of(Figure.SECONDS, (System.nanoTime() - start) / 1e9), COMMANDS));
        }
    }
}
