// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.LeaseRenewer;
import dev.muster.bench.system.Leases;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures the CPU time of the servers for the renewal of leases, without their idle CPU time. Each lease is renewed
 * after each third of its time to live. Variants: one connection with all leases, as a proxy of a host has, and
 * connections with 100 leases each.
 */
final class LeaseSuite implements Suite {
    private static final int LEASES_EACH = 100;
    /** The number of measured renewals of each lease. */
    private static final int RENEWALS = 2;

    /** A number of leases, distributed over connections. */
    private record Variant(int leases, int connections) {
        String workload() {
            return "keep-alive of " + leases + " leases on " + connections
                    + (connections == 1 ? " connection" : " connections");
        }
    }

    private final Variant variant;

    private LeaseSuite(Variant variant) {
        this.variant = variant;
    }

    static List<Suite> all(Scale scale) {
        return scale.leases().stream()
                .flatMap(leases -> Stream.of(new Variant(leases, 1), new Variant(leases, leases / LEASES_EACH)))
                .<Suite>map(LeaseSuite::new)
                .toList();
    }

    @Override
    public List<String> workloads() {
        return List.of(variant.workload());
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        // The renewals for warm-up and measurement, and one idle period before and after.
        return scale.leaseTtl().dividedBy(3).multipliedBy(2 * RENEWALS + 2);
    }

    @Override
    public void run(Trial trial) throws Exception {
        Duration ttl = trial.scale().leaseTtl();
        long third = ttl.toNanos() / 3;
        try (Cluster cluster = trial.start()) {
            Leases leases = cluster.leases();
            if (variant.connections() == 1 && !leases.sharesConnections()) {
                return;
            }
            try (LeaseRenewer renewer =
                    leases.keep(variant.connections(), variant.leases() / variant.connections(), ttl)) {
                // Warm-up with as many renewals as are measured.
                TimeUnit.NANOSECONDS.sleep(third * RENEWALS);
                double idleBefore = idle(cluster, renewer, third);
                long renewed = renewer.renewed();
                long start = System.nanoTime();
                CpuUsage cpu = CpuUsage.start(cluster);
                TimeUnit.NANOSECONDS.sleep(third * RENEWALS);
                double perMinute = cpu.serversPerMinute();
                double renewalsPerSecond = (renewer.renewed() - renewed) * 1e9 / (System.nanoTime() - start);
                double idle = (idleBefore + idle(cluster, renewer, third)) / 2;
                renewer.check();
                trial.report(
                        variant.workload(),
                        Figures.of(Figure.SERVER_CPU_PER_MINUTE, perMinute - idle)
                                .and(Figure.IDLE_CPU_PER_MINUTE, idle)
                                .and(Figure.RENEWALS_PER_SECOND, renewalsPerSecond));
            }
        }
    }

    /**
     * Measures the CPU time of the servers per minute without renewals. Each lease misses one renewal, which does not
     * end it.
     */
    private static double idle(Cluster cluster, LeaseRenewer renewer, long third) throws InterruptedException {
        renewer.setPaused(true);
        CpuUsage cpu = CpuUsage.start(cluster);
        // A bit shorter than a period, so that no lease misses two renewals.
        TimeUnit.NANOSECONDS.sleep(third * 9 / 10);
        double perMinute = cpu.serversPerMinute();
        renewer.setPaused(false);
        return perMinute;
    }
}
