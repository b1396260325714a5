// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.LockClient;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures how often a lock changes hands, how evenly its contenders win, and what a hand-over costs the servers. Each workload has
 * new clients and a new lock. A contender releases the lock at once. The run fails if two contenders hold it, or if a token does not rise.
 * etcd has its lock service, and ZooKeeper has Curator's {@code InterProcessMutex}.
 */
final class LockSuite implements ShareableSuite {
    /** The workloads with waiters have the same clients, so that only the length of the queue differs. */
    private static final int SHARED_CLIENTS = 10;

    private static final List<Workload> WORKLOADS = List.of(
            Workload.contenders(2),
            Workload.contenders(16),
            Workload.contenders(64),
            Workload.waiters(10),
            Workload.waiters(1000));

    /** The time before the warm-up of each workload, in which its contenders connect and queue up. */
    private static final Duration QUEUING = Duration.ofSeconds(2);

    /** An estimate for all workloads together: start and end of the clients, and counts that go on after their time. */
    private static final Duration OVERHEAD = Duration.ofSeconds(20);

    /** Contenders for one lock, which are distributed over the clients. */
    private record Workload(String name, int contenders, int clients) {
        static Workload contenders(int count) {
            return new Workload("hand-over of a lock, " + count + " contenders", count, count);
        }

        static Workload waiters(int count) {
            return new Workload("hand-over of a lock, " + count + " waiters", count + 1, SHARED_CLIENTS);
        }
    }

    /** Something to do while the contenders run. */
    private interface Observer {
        void observe(Contest contest) throws InterruptedException;
    }

    @Override
    public List<String> workloads() {
        return WORKLOADS.stream().map(Workload::name).toList();
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return QUEUING.plus(scale.time())
                .plus(scale.warmUp())
                .multipliedBy(WORKLOADS.size())
                .plus(OVERHEAD);
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        for (Workload workload : WORKLOADS) {
            if (trial.wants(workload.name())) {
                contend(
                        cluster,
                        workload,
                        "lock-" + workload.contenders(),
                        contest -> trial.report(workload.name(), count(trial, cluster, contest)));
            }
        }
    }

    private static Figures count(Trial trial, Cluster cluster, Contest contest) throws InterruptedException {
        contest.warmUp(QUEUING);
        WarmUp warmUp = WarmUp.of(trial, cluster);
        warmUp.settle(contest::warmUp);
        CpuUsage cpu = CpuUsage.start(cluster);
        Wins wins = contest.measure(trial.scale().time());
        Figures figures = wins.handOvers() == 0 ? wins.figures() : cpu.addTo(wins.figures(), wins.handOvers());
        return warmUp.addTo(cpu.addCompilersTo(figures));
    }

    private static void contend(Cluster cluster, Workload workload, String lock, Observer observer) throws Exception {
        List<LockClient> clients = new ArrayList<>();
        try {
            // Counted from the leader, so that it has the same share of the clients in all systems and rounds.
            int leader = cluster.leader();
            for (int i = 0; i < workload.clients(); i++) {
                clients.add(cluster.lockClient((leader + i) % cluster.nodes().size()));
            }
            try (Contest contest = Contest.start(IntStream.range(0, workload.contenders())
                    .mapToObj(number -> clients.get(number % clients.size()).contender(lock))
                    .toList())) {
                observer.observe(contest);
            }
        } finally {
            clients.forEach(LockClient::close);
        }
    }
}
