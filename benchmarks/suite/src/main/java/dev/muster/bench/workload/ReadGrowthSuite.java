// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Measures how much longer each read of much data takes with ten times as many instances. A write before each read defeats caches. */
final class ReadGrowthSuite implements Suite {
    private static final int FACTOR = 10;
    private static final int MIN_RUNS = 3;
    private static final Duration MIN_TIME = Duration.ofMillis(700);

    /** The bridge serves its last list for a second, whatever has changed. */
    private static final Duration EUREKA_CACHE = Duration.ofMillis(1_100);

    private static final String LOOKUP = "lookup by the Java client";

    private static final List<String> OF_ALL_SERVICES = List.of(
            "/v1/services",
            "/v1/instances",
            "/v1/fleet",
            "/v1/fleet/services",
            "/v1/fleet/hosts",
            "/v1/fleet/losses",
            "/v1/events",
            "/v1/quota",
            "/v1/prometheus/services?endpoint=grpc",
            "/metrics",
            "/eureka/apps",
            "/v1/catalog/services",
            "/v1/health/state/any");

    private static final List<String> OF_ONE_SERVICE = List.of(
            LOOKUP,
            "/v1/services/big",
            "/v1/explain/big",
            "/v1/explain/big?limit=400",
            "/v1/fleet/lanes/big",
            "/eureka/apps/BIG",
            "/v1/health/service/big");

    private record Times(double firstMillis, double medianMillis) {}

    private final Instances small;
    private final Instances large;
    private final List<String> reads;

    private ReadGrowthSuite(IntFunction<Instances> shape, int count, List<String> reads) {
        this.small = shape.apply(count);
        this.large = shape.apply(count * FACTOR);
        this.reads = reads;
    }

    static List<Suite> all(Scale scale) {
        return List.of(
                new ReadGrowthSuite(
                        count -> new Instances("small", count / 10, count), scale.services(), OF_ALL_SERVICES),
                new ReadGrowthSuite(count -> Instances.ofOne("big", count), scale.services(), OF_ONE_SERVICE));
    }

    private String workload(String read) {
        return "growth to " + large.count() + " instances: " + read;
    }

    @Override
    public List<String> workloads() {
        return reads.stream().map(this::workload).toList();
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.WITH_LISTS);
    }

    @Override
    public Duration length(Scale scale) {
        return Instances.fillDuration(large.count()).plusSeconds(6L * reads.size());
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        Map<String, Times> before = measure(trial, small);
        measure(trial, large).forEach((read, after) -> {
            double smallMillis = Objects.requireNonNull(before.get(read)).medianMillis();
            trial.report(
                    workload(read),
                    Figures.of(Figure.GROWTH, after.medianMillis() / smallMillis)
                            .and(Figure.SMALL_P50_MILLIS, smallMillis)
                            .and(Figure.P50_MILLIS, after.medianMillis())
                            .and(Figure.FIRST_SECONDS, after.firstMillis() / 1e3));
        });
    }

    private Map<String, Times> measure(Trial trial, Instances instances) throws Exception {
        Map<String, Times> times = new LinkedHashMap<>();
        try (Cluster cluster = trial.start()) {
            Target target = cluster.connect();
            instances.fill(target);
            for (String read : reads) {
                if (trial.wants(workload(read))) {
                    times.put(read, measure(target, instances, read));
                }
            }
            cluster.kill();
            target.close();
        }
        return times;
    }

    /** Both sizes read the same number of instances before the measurement, so that their code is equally warm. */
    private Times measure(Target target, Instances instances, String read) throws Exception {
        double first = millis(target, instances, read);
        for (int i = 1; i < large.count() / instances.count(); i++) {
            var _ = millis(target, instances, read);
        }
        List<Double> runs = new ArrayList<>();
        long start = System.nanoTime();
        while (runs.size() < MIN_RUNS || System.nanoTime() - start < MIN_TIME.toNanos()) {
            runs.add(millis(target, instances, read));
        }
        Collections.sort(runs);
        return new Times(first, runs.get(runs.size() / 2));
    }

    private static double millis(Target target, Instances instances, String read) throws Exception {
        instances.update(target, 0).join();
        if (read.equals("/eureka/apps")) {
            TimeUnit.NANOSECONDS.sleep(EUREKA_CACHE.toNanos());
        }
        long start = System.nanoTime();
        if (read.equals(LOOKUP)) {
            target.lookupService(instances.service()).join();
        } else {
            get(read);
        }
        return (System.nanoTime() - start) / 1e6;
    }

    /** Fails after an error status or an incomplete body. */
    private static void get(String path) throws IOException {
        URLConnection connection = URI.create("http://127.0.0.1:" + MusterCluster.HTTP_PORT + path)
                .toURL()
                .openConnection();
        connection.setRequestProperty("Accept", "application/json");
        connection.setReadTimeout(Math.toIntExact(Cluster.START_TIMEOUT.toMillis()));
        try (InputStream body = connection.getInputStream()) {
            body.transferTo(OutputStream.nullOutputStream());
        }
    }
}
