// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures the CPU time and the resident memory of a new cluster without clients, after it was idle for the time of the warm-up. */
final class IdleSuite implements ShareableSuite {
    @Override
    public List<String> workloads() {
        return List.of("idle cluster");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(scale.time().multipliedBy(2));
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(trial.scale().warmUp().toNanos());
        CpuUsage cpu = CpuUsage.start(cluster);
        TimeUnit.NANOSECONDS.sleep(trial.scale().time().multipliedBy(2).toNanos());
        Figures figures = Figures.of(Figure.IDLE_CPU_PER_MINUTE, cpu.serversPerMinute())
                .and(Figure.RESIDENT_MEGABYTES, Memory.residentOf(cluster));
        trial.report(workloads().get(0), cpu.profile(figures, 0));
    }
}
