// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Crowd;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Ports;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures what the loss of one node costs a fleet of Java clients that have a registration and a view each. A time ends when each client
 * has a new acknowledged renewal and a current view. An undisturbed client needs up to a third of its ttl for that. For ZooKeeper a
 * read counts as a renewal. The clients saturate two CPUs.
 */
final class NodeLossSuite implements Suite {
    /** By then, a lease without renewals has ended. */
    private static final Duration SETTLING = Duration.ofSeconds(12);

    private final int count;

    NodeLossSuite(int count) {
        this.count = count;
    }

    private String killed() {
        return "leader killed under " + count + " Java clients";
    }

    private String restarted() {
        return "rolling restart under " + count + " Java clients";
    }

    @Override
    public List<String> workloads() {
        return List.of(killed(), restarted());
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return SETTLING.multipliedBy(3).plusSeconds(30 + count / 50);
    }

    @Override
    public int connections() {
        return count;
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Crowd crowd = Crowd.join(cluster.fleet(), count, trial.folder())) {
            TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
            if (trial.wants(killed())) {
                trial.report(killed(), lose(cluster, crowd, List.of(cluster.leader()), Node::kill));
            }
            if (trial.wants(restarted())) {
                int leader = cluster.leader();
                List<Integer> leaderLast = List.of((leader + 1) % Ports.NODES, (leader + 2) % Ports.NODES, leader);
                trial.report(restarted(), lose(cluster, crowd, leaderLast, Node::stop));
            }
            cluster.kill();
        }
    }

    private interface Loss {
        void end(Node node) throws InterruptedException;
    }

    /** Ends and starts one node after the other. The times are sums, and leave out the starts. */
    private Figures lose(Cluster cluster, Crowd crowd, List<Integer> nodes, Loss loss) throws Exception {
        long expiredBefore = cluster.expiredSessions() + crowd.lostLeases();
        double seconds = 0;
        double serverSeconds = 0;
        int failures = 0;
        StringBuilder profiles = new StringBuilder();
        for (int number : nodes) {
            Node node = cluster.nodes().get(number);
            double usedBefore = cpuSecondsWithout(cluster, node);
            CpuUsage usage = CpuUsage.start(cluster, crowd);
            long start = System.nanoTime();
            loss.end(node);
            crowd.startWrites();
            failures += crowd.awaitWrites();
            seconds += (System.nanoTime() - start) / 1e9;
            serverSeconds += cpuSecondsWithout(cluster, node) - usedBefore;
            profiles.append(
                    usage.profile(Figures.of(Figure.SECONDS, seconds), count).profile());
            node.restart();
            var _ = Cluster.awaitReady(cluster);
        }
        CpuUsage afterwards = CpuUsage.start(cluster, crowd);
        TimeUnit.NANOSECONDS.sleep(SETTLING.toNanos());
        return Figures.of(Figure.SECONDS, seconds)
                .and(Figure.SERVER_SECONDS, serverSeconds)
                .and(Figure.SERVER_CPU_PER_MINUTE, afterwards.serversPerMinute())
                .and(Figure.CONNECTIONS, (double) crowd.sockets() / count)
                .and(Figure.ENDED_LEASES, (double) (cluster.expiredSessions() + crowd.lostLeases() - expiredBefore))
                .and(Figure.FAILURES, failures)
                .profile(profiles.toString());
    }

    private static double cpuSecondsWithout(Cluster cluster, Node lost) {
        return cluster.nodes().stream()
                .filter(node -> node != lost)
                .mapToDouble(Node::cpuSeconds)
                .sum();
    }
}
