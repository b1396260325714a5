// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Wave;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import dev.muster.cli.load.ClosedLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the clients of a system against a cluster that is not measured. Otherwise the first step of a run would pay for compiling
 * code that the later steps use, too. Stateless.
 */
public final class Rehearsal {
    /** The systems whose clients run in this process. Other kinds have the same clients. */
    public static final List<Cluster.Kind> KINDS = List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);

    private static final Instances CHANGED = Instances.ofOne("rehearsal", 100);
    private static final int IN_FLIGHT = 64;
    private static final int CLIENTS = 500;
    private static final Duration SHORTEST = Duration.ofSeconds(2);

    private Rehearsal() {}

    /** The time of the load. Zero if the warm-up is so short that a cold cluster might complete no operation. */
    public static Duration length(Scale scale) {
        Duration length = scale.warmUp().dividedBy(4);
        return length.compareTo(SHORTEST) < 0 ? Duration.ZERO : length;
    }

    /** Writes and reads for half of the time, and connects new clients for the rest. */
    public static void run(Trial trial) throws Exception {
        Duration half = length(trial.scale()).dividedBy(2);
        try (Cluster cluster = trial.start();
                Target target = cluster.connect()) {
            CHANGED.fill(target);
            var _ = ClosedLoop.run(
                    IN_FLIGHT,
                    half,
                    new AtomicLong(),
                    number -> number % 2 == 0
                            ? CHANGED.update(target, number)
                            : CHANGED.lookupOne(target, number % CHANGED.count()));
            Clients.Factory factory = cluster.clients(Clients.Habit.WRITING);
            long start = System.nanoTime();
            for (int first = 0; System.nanoTime() - start < half.toNanos(); first += CLIENTS) {
                try (Clients clients = factory.create(first, CLIENTS)) {
                    var unusedFailures = Wave.sudden(clients, CLIENTS);
                }
            }
        }
    }
}
