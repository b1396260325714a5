// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.LostHost;
import dev.muster.bench.system.Target;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the longest time between two acknowledged writes when the host of the leader vanishes. Each cluster loses
 * one host, because Muster allows its quick election only once a minute. All packets of the leader's ports and connections are
 * dropped, also handshakes, and its process is stopped.
 *
 * <p>The gap is that of the system's Java client with one write in flight and default timeouts. Where a client has no default, it gets
 * that of the system's command line: 5 s for a call of jetcd, and 30 s for a session of ZooKeeper. The best gap also counts a second writer
 * for etcd, which tries the next node every 50 ms, as in {@link FailoverSuite}.
 */
public final class LostHostSuite implements Suite {
    public static final String WORKLOAD = "gap at the loss of the leader's host";

    private static final Duration STEADY_TIME = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Instances WARM_UP = Instances.ofOne("warm-up", 100);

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
        return scale.warmUp().plusSeconds(15);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start()) {
            try (Target target = cluster.connect()) {
                WARM_UP.fill(target);
                WarmUp.of(trial, cluster).settle(WarmUp.changes(target, WARM_UP));
            }
            List<SteadyWriter> writers = Stream.concat(cluster.usualWriter().stream(), Stream.of(cluster.writer()))
                    .map(SteadyWriter::start)
                    .toList();
            try {
                trial.report(WORKLOAD, loseLeader(cluster, writers));
            } finally {
                writers.forEach(SteadyWriter::close);
                cluster.kill();
            }
        }
    }

    /** The first writer has the usual client. */
    private static Figures loseLeader(Cluster cluster, List<SteadyWriter> writers) throws Exception {
        runSteadily(writers);
        int leader = cluster.leader();
        writers.forEach(SteadyWriter::resetLongestPause);
        LostHost host = LostHost.of(cluster.nodes().get(leader));
        try {
            runSteadily(writers);
            host.requireSilent();
            List<Double> gaps =
                    writers.stream().map(SteadyWriter::longestPauseMillis).toList();
            return Figures.of(Figure.GAP_MILLIS, gaps.get(0)).and(Figure.BEST_GAP_MILLIS, Collections.min(gaps));
        } finally {
            host.reconnect();
        }
    }

    private static void runSteadily(List<SteadyWriter> writers) throws Exception {
        for (SteadyWriter writer : writers) {
            writer.awaitWrite(TIMEOUT);
        }
        writers.get(0).runFor(STEADY_TIME);
    }
}
