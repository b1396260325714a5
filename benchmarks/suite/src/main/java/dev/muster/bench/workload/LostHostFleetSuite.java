// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.LostHost;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures the fault of {@link LostHostSuite} with 30 Java clients, each with its own connections and default timeouts. Each client
 * writes, and waits 50 ms after each acknowledgement. The figures are the longest pause of the slowest writer and of the median writer.
 * The writers are also the load of the warm-up, which has a fixed length.
 *
 * <p>Muster and etcd have mutual TLS, between the nodes too. ZooKeeper has none, because its TLS needs a transport of Netty that the
 * benchmark lacks. The previous release has its own client.
 */
public final class LostHostFleetSuite implements Suite {
    public static final String WORKLOAD = "lost host, 30 writers, TLS except for ZooKeeper";

    private static final int WRITERS = 30;

    @Override
    public List<String> workloads() {
        return List.of(WORKLOAD);
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public @Nullable String missing() {
        return LostHost.missing();
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plusSeconds(20);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.kind().startWithTlsIfPossible(trial.emptyFolder());
                WriterProcess writers = WriterProcess.start(cluster.writers(), WRITERS, trial.folder())) {
            try {
                var unusedStart = writers.awaitWrites();
                TimeUnit.NANOSECONDS.sleep(trial.scale().warmUp().toNanos());
                trial.report(WORKLOAD, figures(loseLeader(cluster, writers)));
            } finally {
                cluster.kill();
            }
        }
    }

    private static List<Double> loseLeader(Cluster cluster, WriterProcess writers) throws Exception {
        var unusedWarmUp = writers.awaitWrites();
        LostHost host = LostHost.of(cluster.nodes().get(cluster.leader()));
        try {
            List<Double> pauses = writers.awaitWrites();
            host.requireSilent();
            return pauses;
        } finally {
            host.reconnect();
        }
    }

    /** The figures for the longest pause of each writer. */
    static Figures figures(List<Double> pauses) {
        List<Double> sorted = pauses.stream().sorted().toList();
        int count = sorted.size();
        return Figures.of(Figure.GAP_MILLIS, sorted.get(count - 1))
                .and(Figure.MEDIAN_GAP_MILLIS, (sorted.get((count - 1) / 2) + sorted.get(count / 2)) / 2);
    }
}
