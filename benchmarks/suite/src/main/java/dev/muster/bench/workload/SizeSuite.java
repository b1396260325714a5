// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Ports;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Waiting;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import dev.muster.cli.load.ClosedLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Measures how costs grow with the number of instances: memory, the restart of a killed follower, a snapshot, and the
 * latency of writes during snapshots.
 */
final class SizeSuite implements Suite {
    private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(10);
    /** The time for garbage collections on all nodes until their memory no longer shrinks, several times. */
    private static final Duration MEMORY_DURATION = Duration.ofMinutes(1);

    private static final int WRITES_IN_FLIGHT = 64;
    /** The number of writes while the follower is down. */
    private static final int MISSED_WRITES = 1_000;

    /** The writes of all samples together fill about one log segment of Muster. */
    private static final int SAMPLES = 4;

    private static final int WRITES_PER_SAMPLE = 3_000;

    private final int count;

    private SizeSuite(int count) {
        this.count = count;
    }

    static List<Suite> all(Scale scale) {
        return scale.instances().stream().<Suite>map(SizeSuite::new).toList();
    }

    private String memory() {
        return "memory of " + count + " instances";
    }

    private String restart() {
        return "restart of a killed follower, " + count + " instances";
    }

    private String snapshot() {
        return "snapshot of " + count + " instances";
    }

    private String writes() {
        return "writes during a snapshot of " + count + " instances";
    }

    @Override
    public List<String> workloads() {
        return List.of(memory(), restart(), snapshot(), writes());
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return MEMORY_DURATION
                .plus(Instances.fillDuration(count))
                .plus(scale.warmUp())
                .plus(scale.time().multipliedBy(4));
    }

    @Override
    public void run(Trial trial) throws Exception {
        Instances instances = Instances.inServices("size", count);
        try (Cluster cluster = trial.start()) {
            Target target = cluster.connect();
            int initial = initialCount(instances);
            instances.fill(target, 0, initial);
            if (trial.wants(memory())) {
                Memory before = memory(cluster, target, instances);
                instances.fill(target, initial, count);
                Memory full = memory(cluster, target, instances);
                trial.report(
                        memory(),
                        Figures.of(Figure.MEGABYTES, (full.ofData() - before.ofData()) / (count - initial) * 1e5)
                                .and(Figure.RESIDENT_MEGABYTES, full.resident())
                                .and(Figure.HEAP_MEGABYTES, full.heap()));
            } else {
                instances.fill(target, initial, count);
            }
            if (trial.wants(restart())) {
                // In the first restart, the other nodes also have to compile the methods that they need for it.
                double first = restart(cluster, target, instances);
                trial.report(
                        restart(),
                        Figures.of(Figure.SECONDS, restart(cluster, target, instances))
                                .and(Figure.FIRST_SECONDS, first));
            }
            if (trial.wants(snapshot()) || trial.wants(writes())) {
                snapshot(trial, cluster, target, instances);
            }
            cluster.kill();
            target.close();
        }
    }

    /**
     * The number of instances at the first measurement of memory. By then, the buffers for recent writes, whose size
     * does not depend on the number of instances, are full.
     */
    private static int initialCount(Instances instances) {
        return instances.count() / 5;
    }

    /** The mean of several samples, with writes in between, because the part of the log that a system holds varies. */
    private static Memory memory(Cluster cluster, Target target, Instances instances) throws Exception {
        List<Memory> samples = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            update(target, instances, WRITES_PER_SAMPLE);
            samples.add(Memory.settled(cluster));
        }
        return Memory.mean(samples);
    }

    /** Changes the data of instances that are registered from the beginning. */
    private static void update(Target target, Instances instances, int count) {
        List<CompletableFuture<?>> writes = Stream.iterate(0L, i -> i + 1)
                .limit(count)
                .<CompletableFuture<?>>map(i -> instances.update(target, i % initialCount(instances)))
                .toList();
        writes.forEach(CompletableFuture::join);
    }

    /** Restarts a follower that has a snapshot. Returns the seconds until it is ready and has caught up. */
    private static double restart(Cluster cluster, Target target, Instances instances) throws Exception {
        int leader = cluster.leader();
        int follower = (leader + 1) % Ports.NODES;
        var unused = cluster.snapshot(follower);
        cluster.nodes().get(follower).kill();
        update(target, instances, MISSED_WRITES);
        long start = System.nanoTime();
        cluster.nodes().get(follower).restart();
        Waiting.until("the follower is back", RETURN_TIMEOUT, () -> cluster.hasCaughtUp(follower, leader));
        return (System.nanoTime() - start) / 1e9;
    }

    /** Measures one snapshot of the leader, and then writes without and with continuous snapshots. */
    private void snapshot(Trial trial, Cluster cluster, Target target, Instances instances) throws Exception {
        int leader = cluster.leader();
        long start = System.nanoTime();
        if (!cluster.snapshot(leader)) {
            return;
        }
        trial.report(snapshot(), Figures.of(Figure.SECONDS, (System.nanoTime() - start) / 1e9));
        var unused = duringSnapshots(cluster, leader, trial.scale().warmUp(), () -> {
            trial.warmUp(target, instances);
            return true;
        });
        Duration time = trial.scale().time().multipliedBy(2);
        AtomicLong numbers = new AtomicLong();
        ClosedLoop.Result baseline =
                ClosedLoop.run(WRITES_IN_FLIGHT, time, numbers, number -> instances.update(target, number));
        ClosedLoop.Result disturbed = duringSnapshots(
                cluster,
                leader,
                time,
                () -> ClosedLoop.run(WRITES_IN_FLIGHT, time, numbers, number -> instances.update(target, number)));
        trial.report(
                writes(),
                Figures.of(Figure.P99_MILLIS, disturbed.p99() / 1000.0)
                        .and(Figure.CALM_P99_MILLIS, baseline.p99() / 1000.0)
                        .and(Figure.GAP_MILLIS, disturbed.gap() / 1000.0)
                        .and(Figure.LONGEST_MILLIS, disturbed.max() / 1000.0)
                        .and(Figure.CALM_LONGEST_MILLIS, baseline.max() / 1000.0)
                        .and(Figure.OPERATIONS_PER_SECOND, disturbed.perSecond()));
    }

    /** Runs the load while the node writes one snapshot after the other for this time. */
    private static <T> T duringSnapshots(Cluster cluster, int node, Duration time, Callable<T> load) throws Exception {
        CompletableFuture<Void> snapshots = new CompletableFuture<>();
        new Thread(() -> snapshots(cluster, node, time, snapshots), "snapshots").start();
        T result = load.call();
        snapshots.join();
        return result;
    }

    private static void snapshots(Cluster cluster, int node, Duration time, CompletableFuture<Void> done) {
        try {
            long end = System.nanoTime() + time.toNanos();
            while (System.nanoTime() < end) {
                var unused = cluster.snapshot(node);
            }
            done.complete(null);
        } catch (Exception e) {
            done.completeExceptionally(e);
        }
    }
}
