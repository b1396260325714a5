// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Crowd;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Waiting;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Checks that Java clients with the default ttl survive a restart of all nodes: no lease ends, and the first
 * leader stays. Measures the time from the start of the nodes until each client has an acknowledged write.
 *
 * <p>The clients share two threads, and are frozen until the nodes listen. Clients with CPUs of their own would try more often. With TLS,
 * they share one certificate and use native TLS, because with the JDK's TLS their threads miss the nodes' limit of 10 s for a handshake.
 */
final class StormSuite implements Suite {
    /** A lease that was last renewed during the storm has ended by then. */
    private static final Duration AFTERMATH = Clients.JAVA_TTL.multipliedBy(3).dividedBy(2);

    private final int count;
    private final boolean besideBusyLoop;

    private StormSuite(int count, boolean besideBusyLoop) {
        this.count = count;
        this.besideBusyLoop = besideBusyLoop;
    }

    /** Clients that write, on a machine with other work. */
    static Suite besideBusyLoop(int count) {
        return new StormSuite(count, true);
    }

    /** Clients with a registration and a view, which have returned when they have a renewal and a current view. */
    static Suite withViews(int count) {
        return new StormSuite(count, false);
    }

    @Override
    public List<String> workloads() {
        return List.of(
                besideBusyLoop
                        ? "storm of " + count + " Java clients beside a busy loop"
                        : "return of " + count + " Java clients with views");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return besideBusyLoop ? List.of(MusterCluster.KIND) : List.of(MusterCluster.KIND, MusterCluster.WITH_TLS);
    }

    @Override
    public Duration length(Scale scale) {
        return AFTERMATH.plusSeconds(15 + count / 100);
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
        try (MusterCluster cluster = (MusterCluster) trial.start();
                Crowd crowd = Crowd.join(
                        besideBusyLoop ? cluster.javaClients(Clients.Habit.WRITING) : cluster.fleet(),
                        count,
                        trial.folder())) {
            // Clients have processors of their own in a fleet. Here, their attempts at closed ports would starve the
            // starting nodes.
            for (Node process : crowd.processes()) {
                process.pause();
            }
            cluster.kill();
            Thread busyLoop = new Thread(StormSuite::spin, "busy loop");
            busyLoop.setDaemon(true);
            if (besideBusyLoop) {
                busyLoop.start();
            }
            try {
                storm(trial, cluster, crowd);
            } finally {
                busyLoop.interrupt();
            }
            cluster.kill();
        }
    }

    private void storm(Trial trial, MusterCluster cluster, Crowd crowd) throws Exception {
        long start = System.nanoTime();
        cluster.restart();
        CpuUsage cpu = CpuUsage.start(cluster, crowd);
        Waiting.until(
                "all nodes listen",
                Cluster.START_TIMEOUT,
                () -> IntStream.range(0, cluster.nodes().size()).allMatch(cluster::listens));
        long listening = System.nanoTime();
        crowd.startWrites();
        for (Node process : crowd.processes()) {
            process.resume();
        }
        int failures = crowd.awaitWrites();
        long end = System.nanoTime();
        Figures figures = cpu.addTotalsTo(
                Figures.of(Figure.SECONDS, (end - start) / 1e9).and(Figure.LISTENING_SECONDS, (end - listening) / 1e9),
                count);

        TimeUnit.NANOSECONDS.sleep(AFTERMATH.toNanos());
        long ended = cluster.metric("muster_leases_expired_total").stream()
                .mapToLong(Long::longValue)
                .sum();

        long changes = Collections.max(cluster.metric("muster_raft_leader_changes_total"));
        trial.report(
                workloads().get(0),
                figures.and(Figure.ENDED_LEASES, (double) ended)
                        .and(Figure.LEADER_CHANGES, (double) changes)
                        .and(Figure.CONNECTIONS, (double) crowd.sockets() / count)
                        .and(Figure.FAILURES, failures));
        if (trial.kind().equals(MusterCluster.PREVIOUS)) {
            return;
        }
        long hidden = Collections.max(cluster.metric("muster_false_suspicions_total"));
        if (ended != 0 || changes != 0 || hidden != 0) {
            throw new IllegalStateException(ended + " leases ended, " + hidden
                    + " clients were taken for crashed, and the leader changed " + changes
                    + " times (expected: 0 of each); the logs of the nodes are in " + trial.folder()
                    + " until the next step");
        }
    }

    private static void spin() {
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }
}
