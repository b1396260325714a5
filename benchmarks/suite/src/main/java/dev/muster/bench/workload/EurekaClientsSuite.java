// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.eureka.EurekaClients;
import dev.muster.bench.eureka.EurekaCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the CPU time of the servers for applications with clients of Eureka, without their idle CPU time. After each third of
 * the time of its lease, which is every 30 seconds, an application sends a heartbeat and asks for the changes of the list.
 */
final class EurekaClientsSuite implements Suite {
    private static final int CLIENTS = 1_000;
    private static final String WORKLOAD = CLIENTS + " applications with clients of Eureka";

    @Override
    public List<String> workloads() {
        return List.of(WORKLOAD);
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EurekaCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return interval(scale).multipliedBy(4);
    }

    private static Duration interval(Scale scale) {
        return scale.leaseTtl().dividedBy(3);
    }

    @Override
    public void run(Trial trial) throws Exception {
        Duration interval = interval(trial.scale());
        try (Cluster cluster = trial.start()) {
            CpuUsage idle = CpuUsage.start(cluster);
            TimeUnit.NANOSECONDS.sleep(interval.toNanos());
            double idlePerMinute = idle.serversPerMinute();
            try (EurekaClients clients = EurekaClients.start(cluster.eurekaUrls(), CLIENTS, interval)) {
                TimeUnit.NANOSECONDS.sleep(interval.toNanos());
                CpuUsage cpu = CpuUsage.start(cluster);
                TimeUnit.NANOSECONDS.sleep(2 * interval.toNanos());
                double perMinute = cpu.serversPerMinute();
                clients.check();
                trial.report(
                        WORKLOAD,
                        Figures.of(Figure.SERVER_CPU_PER_MINUTE, perMinute - idlePerMinute)
                                .and(Figure.IDLE_CPU_PER_MINUTE, idlePerMinute));
            }
        }
    }
}
