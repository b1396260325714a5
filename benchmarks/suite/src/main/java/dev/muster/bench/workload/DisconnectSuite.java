// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Measures the latency of writes while another client closes its session. The end of the session removes all instances
 * of that client.
 */
final class DisconnectSuite implements Suite {
    private static final int MAX_INSTANCES = 100_000;
    private static final int WRITES_PER_SECOND = 1_000;
    private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(3);
    /** The number of services whose removal is awaited one by one. */
    private static final int SAMPLES = 20;

    private static final Instances OTHERS = Instances.ofOne("others", 1_000);

    private final Instances leaving;

    private DisconnectSuite(int count) {
        this.leaving = Instances.inServices("leaving", count);
    }

    static List<Suite> all(Scale scale) {
        return scale.instances().stream()
                .filter(count -> count <= MAX_INSTANCES)
                .<Suite>map(DisconnectSuite::new)
                .toList();
    }

    private static Duration measured(Scale scale) {
        return scale.time().multipliedBy(2);
    }

    @Override
    public List<String> workloads() {
        return List.of("writes while a client with " + leaving.count() + " instances disconnects");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Instances.fillDuration(leaving.count())
                .plus(scale.warmUp().plus(measured(scale)).multipliedBy(2));
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start();
                Target others = cluster.connect();
                Target observer = cluster.connect()) {
            OTHERS.fill(others);
            Target client = cluster.connect();
            leaving.fill(client);
            trial.warmUp(others, OTHERS, WRITES_PER_SECOND);
            OpenLoop.Result baseline = write(trial, others);
            CompletableFuture<Double> removal = CompletableFuture.supplyAsync(() -> close(client, observer));
            OpenLoop.Result disturbed = write(trial, others);
            trial.report(
                    workloads().get(0),
                    Figures.of(Figure.P99_MILLIS, disturbed.p99Millis())
                            .and(Figure.P50_MILLIS, disturbed.p50Millis())
                            .and(Figure.LONGEST_MILLIS, disturbed.maxMillis())
                            .and(Figure.CALM_P99_MILLIS, baseline.p99Millis())
                            .and(Figure.CALM_LONGEST_MILLIS, baseline.maxMillis())
                            .and(Figure.SECONDS, removal.join()));
        }
    }

    private static OpenLoop.Result write(Trial trial, Target others) throws InterruptedException {
        return OpenLoop.run(WRITES_PER_SECOND, measured(trial.scale()), number -> OTHERS.update(others, number));
    }

    /** Closes the client. Returns the seconds until none of its instances is listed any more. */
    private double close(Target client, Target observer) {
        long start = System.nanoTime();
        client.close();
        try {
            // Lists few instances at a time: listing all of them repeatedly would slow down the measured writes.
            for (int service = 0; service < leaving.services(); service += 1 + leaving.services() / SAMPLES) {
                String sample = leaving.service(service);
                Waiting.until(
                        "the instances of " + sample + " are gone",
                        REMOVAL_TIMEOUT,
                        () -> observer.lookupService(sample).join() == 0);
            }
            Waiting.until("all instances are gone", REMOVAL_TIMEOUT, () -> countListed(observer) == 0);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private int countListed(Target observer) {
        List<CompletableFuture<Integer>> counts = IntStream.range(0, leaving.services())
                .mapToObj(service -> observer.lookupService(leaving.service(service)))
                .toList();
        return counts.stream().mapToInt(CompletableFuture::join).sum();
    }
}
