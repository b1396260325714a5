// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Crowd;
import dev.muster.bench.system.Waiting;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Measures the time from {@code kill -9} of a registered process until the last of many watchers knows. The process has the usual Java client
 * of its system, and the same ttl in all systems. A second process of the service stays. The kill comes at a random time
 * between two renewals.
 */
final class CrashSuite implements Suite {
    private static final int WATCHERS = 100;

    @Override
    public List<String> workloads() {
        return List.of("killed service leaves " + WATCHERS + " watchers");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Clients.JAVA_TTL.multipliedBy(2);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        Map<Integer, Long> informedAt = new ConcurrentHashMap<>();
        List<AutoCloseable> watching = new ArrayList<>();
        try (Cluster cluster = trial.start();
                Crowd service = Crowd.join(cluster.fleet(), 2, trial.folder())) {
            int nodes = cluster.nodes().size();
            for (int node = 0; node < nodes; node++) {
                int first = WATCHERS * node / nodes;
                watching.add(cluster.watches(node)
                        .watch(
                                Clients.service(0),
                                WATCHERS * (node + 1) / nodes - first,
                                1,
                                (watcher, id, revision) -> informedAt.putIfAbsent(first + watcher, System.nanoTime())));
            }
            // A crash comes at any time between two renewals.
            long phase = ThreadLocalRandom.current().nextLong(Clients.JAVA_TTL.toNanos() / 3);
            TimeUnit.NANOSECONDS.sleep(WatchSuite.QUIET_TIME.toNanos() + phase);
            informedAt.clear();
            long killed = System.nanoTime();
            service.processes().get(0).kill();
            Waiting.until("all watchers know", Cluster.START_TIMEOUT, () -> informedAt.size() == WATCHERS);
            trial.report(
                    workloads().get(0),
                    Figures.of(Figure.LONGEST_MILLIS, (Collections.max(informedAt.values()) - killed) / 1e6));
            closeAll(watching);
        } finally {
            closeAll(watching);
        }
    }

    private static void closeAll(List<AutoCloseable> watching) throws Exception {
        while (!watching.isEmpty()) {
            watching.remove(0).close();
        }
    }
}
