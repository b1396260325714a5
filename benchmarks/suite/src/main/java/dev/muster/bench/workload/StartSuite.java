// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import dev.muster.cli.load.ClosedLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Measures registrations right after the start of all nodes. The client is warm, the nodes are not. */
final class StartSuite implements Suite {
    private static final int IN_FLIGHT = 64;
    private static final Instances INSTANCES = new Instances("start", 200, Integer.MAX_VALUE);
    private static final Instances WARM_UP = Instances.ofOne("warm-up", 100);

    private static Duration measured(Scale scale) {
        return scale.time().multipliedBy(6);
    }

    @Override
    public List<String> workloads() {
        return List.of("register after a start, " + IN_FLIGHT + " in flight");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(measured(scale));
    }

    @Override
    public void run(Trial trial) throws Exception {
        warmUpClient(trial);
        try (Cluster cluster = trial.start();
                Target target = cluster.connect()) {
            CpuUsage cpu = CpuUsage.start(cluster);
            ClosedLoop.Result result = ClosedLoop.run(
                    IN_FLIGHT, measured(trial.scale()), new AtomicLong(), number -> INSTANCES.register(target, number));
            trial.report(workloads().get(0), LoadSuite.figures(result, cpu));
        }
    }

    /** Warms up the client with another cluster, so that it is equally warm in all rounds. */
    private static void warmUpClient(Trial trial) throws Exception {
        if (!trial.scale().warmUp().isZero()) {
            try (Cluster cluster = trial.start();
                    Target target = cluster.connect()) {
                WARM_UP.fill(target);
                trial.warmUp(target, WARM_UP);
            }
        }
    }
}
