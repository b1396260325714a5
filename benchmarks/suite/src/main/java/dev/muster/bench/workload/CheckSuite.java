// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.consul.ConsulCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Checker;
import dev.muster.bench.system.Cluster;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures what passing checks by HTTP cost the process that runs them, and its cluster. The targets count the probes, so that a
 * checker cannot look cheap by running fewer. A service has 10 instances, and so has a target.
 */
record CheckSuite(int checks) implements Suite {
    private static final int INSTANCES_EACH = 10;
    private static final Duration LONGEST_START = Duration.ofMinutes(10);
    private static final int MAX_INTERVALS = 3;

    /** About how long an agent of Consul takes to load and report one of 10,000 services. */
    private static final Duration CONSUL_START = Duration.ofMillis(15);

    @Override
    public List<String> workloads() {
        return List.of(checks + " health checks every " + Checker.EVERY.toSeconds() + " s");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, ConsulCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return Checker.EVERY.multipliedBy(2).plus(warmUp(scale)).plus(time(scale));
    }

    @Override
    public Duration length(Scale scale, Cluster.Kind kind) {
        return kind.equals(ConsulCluster.KIND) ? length(scale).plus(CONSUL_START.multipliedBy(checks)) : length(scale);
    }

    private static Duration warmUp(Scale scale) {
        return scale.warmUp().dividedBy(3);
    }

    /** Whole intervals, so that each check runs equally often. */
    private static Duration time(Scale scale) {
        return Checker.EVERY.multipliedBy(Math.min(scale.time().toSeconds(), MAX_INTERVALS));
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (HealthyTargets targets = new HealthyTargets();
                Cluster cluster = trial.start();
                Checker checker = cluster.checker(instances(targets), trial.folder())) {
            awaitPassing(checker);
            TimeUnit.NANOSECONDS.sleep(warmUp(trial.scale()).toNanos());
            trial.report(workloads().get(0), measure(cluster, checker, targets, time(trial.scale())));
        }
    }

    private List<Checker.Checked> instances(HealthyTargets targets) throws InterruptedException {
        List<Checker.Checked> instances = new ArrayList<>();
        for (int service = 0; service < checks / INSTANCES_EACH; service++) {
            URI url = targets.start(service);
            for (int i = 0; i < INSTANCES_EACH; i++) {
                instances.add(new Checker.Checked("checked-" + service, "i" + instances.size(), url));
            }
        }
        return instances;
    }

    /** Asks rarely, because the answer of Consul contains all checks. */
    private void awaitPassing(Checker checker) throws Exception {
        long start = System.nanoTime();
        for (long passing = 0; passing < checks; passing = checker.passing()) {
            if (!checker.process().isAlive() || System.nanoTime() - start > LONGEST_START.toNanos()) {
                throw new IOException("only " + passing + " of " + checks + " checks pass; see the log of "
                        + checker.process().name());
            }
            TimeUnit.SECONDS.sleep(3);
        }
    }

    private Figures measure(Cluster cluster, Checker checker, HealthyTargets targets, Duration time) throws Exception {
        long revision = checker.revision();
        CpuUsage cpu = CpuUsage.start(cluster, checker.process());
        long before = targets.requests();
        long start = System.nanoTime();
        double resident = 0;
        while (System.nanoTime() - start < time.toNanos()) {
            TimeUnit.SECONDS.sleep(1);
            resident = Math.max(resident, checker.process().residentMegabytes());
        }
        long probes = targets.requests() - before;
        double perSecond = probes * 1e9 / (System.nanoTime() - start);
        return cpu.addTo(Figures.of(Figure.CLIENT_CPU, cpu.clientSeconds() / probes * 1e5), probes)
                .and(Figure.OPERATIONS_PER_SECOND, perSecond)
                .and(Figure.CHECKER_MEGABYTES, resident)
                .and(Figure.REVISIONS, (double) (checker.revision() - revision))
                .and(Figure.FAILURES, (double) (checks - checker.passing()));
    }
}
