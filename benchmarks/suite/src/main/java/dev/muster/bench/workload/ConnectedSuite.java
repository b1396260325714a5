// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Crowd;
import dev.muster.bench.system.Ports;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures what many connected clients cost a node, each with a lease and a watch, and how long they need to return after a restart
 * of all nodes. The clients run in several processes, and are spread over the nodes. Each renews its lease every 30 s, and watches its
 * service of 10 instances. Connecting saturates two CPUs.
 */
final class ConnectedSuite implements Suite {
    private final int count;

    ConnectedSuite(int count) {
        this.count = count;
    }

    private String staying() {
        return count + " connected clients with a watch each";
    }

    private String returning() {
        return count + " connected clients after a restart";
    }

    @Override
    public List<String> workloads() {
        return List.of(staying(), returning());
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(time(scale)).plusSeconds(10 + count / 200);
    }

    /** At full scale, each client renews its lease once in this time. */
    private static Duration time(Scale scale) {
        return scale.time().multipliedBy(6);
    }

    @Override
    public int connections() {
        return (count + Ports.NODES - 1) / Ports.NODES;
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Crowd crowd = Crowd.join(cluster.clients(Clients.Habit.WATCHING), count, trial.folder())) {
            if (trial.wants(staying())) {
                trial.report(staying(), stay(trial.scale(), cluster, crowd));
            }
            if (trial.wants(returning())) {
                trial.report(returning(), restart(cluster, crowd));
            }
            cluster.kill();
        }
    }

    private static Figures stay(Scale scale, Cluster cluster, Crowd crowd) throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(scale.warmUp().toNanos());
        CpuUsage cpu = CpuUsage.start(cluster, crowd);
        TimeUnit.NANOSECONDS.sleep(time(scale).toNanos());
        Figures figures = Figures.of(Figure.SERVER_CPU_PER_MINUTE, cpu.serversPerMinute())
                .and(Figure.BUSIEST_CPU_PER_MINUTE, cpu.busiestPerMinute())
                .and(Figure.RESIDENT_MEGABYTES, Memory.residentOf(cluster));
        return cpu.profile(figures, 0)
                .and(Figure.HEAP_MEGABYTES, Memory.of(cluster).heap());
    }

    private Figures restart(Cluster cluster, Crowd crowd) throws Exception {
        long changesBefore = leaderChanges(cluster);
        Figures figures = ReturnSuite.restart(cluster, count, () -> CpuUsage.start(cluster, crowd), () -> {
            crowd.startWrites();
            return crowd.awaitWrites();
        });
        return cluster instanceof MusterCluster
                ? figures.and(Figure.LEADER_CHANGES, (double) (changesBefore + leaderChanges(cluster)))
                : figures;
    }

    /** Since the start of the nodes. */
    private static long leaderChanges(Cluster cluster) throws IOException, InterruptedException {
        return cluster instanceof MusterCluster muster
                ? Collections.max(muster.metric("muster_raft_leader_changes_total"))
                : 0;
    }
}
