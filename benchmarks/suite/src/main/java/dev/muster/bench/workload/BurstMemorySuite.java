// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.cli.load.ClosedLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures how much memory the nodes return after a burst. One client registers 50,000 instances, changes them with 1,024 writes in flight,
 * and closes, which removes them. The resident memory is read before the burst, at its end, and after three idle minutes.
 */
final class BurstMemorySuite implements Suite {
    private static final String BEFORE = "memory before a burst";
    private static final String AT_END = "memory at the end of a burst";
    private static final String LATER = "memory three minutes after a burst";
    private static final int IN_FLIGHT = 1024;

    @Override
    public List<String> workloads() {
        return List.of(BEFORE, AT_END, LATER);
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Instances.fillDuration(instances(scale).count())
                .plus(changeTime(scale))
                .plus(idleTime(scale));
    }

    @Override
    public void run(Trial trial) throws Exception {
        Scale scale = trial.scale();
        Instances instances = instances(scale);
        try (Cluster cluster = trial.start()) {
            report(trial, BEFORE, cluster);
            try (Target target = cluster.connect()) {
                instances.fill(target);
                var _ = ClosedLoop.run(
                        IN_FLIGHT, changeTime(scale), new AtomicLong(), number -> instances.update(target, number));
            }
            report(trial, AT_END, cluster);
            if (trial.wants(LATER)) {
                TimeUnit.NANOSECONDS.sleep(idleTime(scale).toNanos());
                report(trial, LATER, cluster);
            }
        }
    }

    private static Instances instances(Scale scale) {
        return Instances.inServices("burst", scale.fleetSize() / 2);
    }

    private static Duration changeTime(Scale scale) {
        return scale.time().multipliedBy(3);
    }

    private static Duration idleTime(Scale scale) {
        return scale.firstMinute().multipliedBy(3);
    }

    private static void report(Trial trial, String workload, Cluster cluster) {
        if (trial.wants(workload)) {
            trial.report(workload, Figures.of(Figure.RESIDENT_MEGABYTES, Memory.residentOf(cluster)));
        }
    }
}
