// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Node;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures how long many clients need to return after all nodes were killed and serve again: they connect at the same moment,
 * continue their sessions, and write until each has an acknowledged write.
 */
final class ReturnSuite implements Suite {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The pause of a client after a failed attempt. */
    private static final long PAUSE_MILLIS = 100;

    private final int count;

    ReturnSuite(int count) {
        this.count = count;
    }

    @Override
    public List<String> workloads() {
        return List.of("return of " + count + " clients after a restart of all nodes");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Duration.ofSeconds(30);
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Clients clients = cluster.clients(count)) {
            writeAll(clients);
            cluster.kill();
            for (Node node : cluster.nodes()) {
                node.restart();
            }
            var unused = Cluster.awaitReady(cluster);
            long start = System.nanoTime();
            int failures = writeAll(clients);
            trial.report(
                    workloads().get(0),
                    Figures.of(Figure.SECONDS, (System.nanoTime() - start) / 1e9)
                            .and(Figure.FAILURES, failures));
        }
    }

    /** Returns when each client has an acknowledged write, with the number of failed attempts. */
    private int writeAll(Clients clients) throws InterruptedException, TimeoutException {
        Writes writes = new Writes(clients, new CountDownLatch(count), new AtomicInteger());
        for (int client = 0; client < count; client++) {
            writes.start(client);
        }
        if (!writes.missing().await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new TimeoutException(writes.missing().getCount() + " of " + count
                    + " clients have no acknowledged write after " + TIMEOUT.toSeconds() + " s");
        }
        return writes.failures().get();
    }

    private record Writes(Clients clients, CountDownLatch missing, AtomicInteger failures) {
        void start(int client) {
            var unused = clients.write(client).whenComplete((done, failure) -> {
                if (failure == null) {
                    missing.countDown();
                } else {
                    failures.incrementAndGet();
                    CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                            .execute(() -> start(client));
                }
            });
        }
    }
}
