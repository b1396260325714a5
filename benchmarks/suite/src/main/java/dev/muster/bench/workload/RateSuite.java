// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;

/** Measures the CPU time of the servers at fixed rates of changes, with three and with five nodes. */
final class RateSuite implements ShareableSuite {
    /** Low enough for all systems. */
    private static final List<Integer> RATES = List.of(5_000, 1_000, 100);

    private static final Instances CHANGED = Instances.ofOne("rate", 1_000);

    private final int rate;

    private RateSuite(int rate) {
        this.rate = rate;
    }

    static List<Suite> all() {
        return RATES.stream().<Suite>map(RateSuite::new).toList();
    }

    @Override
    public List<String> workloads() {
        return List.of("steady load, " + rate + " changes/s");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, MusterCluster.FIVE_NODES, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(scale.timeAt(rate));
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        try (Target target = cluster.connect()) {
            CHANGED.fill(target);
            WarmUp warmUp = WarmUp.of(trial, cluster);
            warmUp.settleAtRate(target, CHANGED, rate);
            Duration time = trial.scale().timeAt(rate);
            CpuUsage cpu = CpuUsage.start(cluster);
            OpenLoop.Result result = OpenLoop.run(rate, time, number -> CHANGED.update(target, number));
            Figures figures = Figures.of(Figure.SERVER_CPU_PER_MINUTE, cpu.serversPerMinute())
                    .and(Figure.P50_MILLIS, result.p50Millis())
                    .and(Figure.P99_MILLIS, result.p99Millis())
                    .and(Figure.OPERATIONS_PER_SECOND, result.perSecond());
            trial.report(
                    workloads().get(0),
                    cpu.profile(warmUp.addTo(cpu.addCompilersTo(figures)), rate * time.toSeconds()));
        }
    }
}
