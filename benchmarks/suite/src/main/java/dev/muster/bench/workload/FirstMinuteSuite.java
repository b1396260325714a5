// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.ManyTargets;
import dev.muster.bench.system.Target;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import dev.muster.cli.load.ClosedLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the registrations of 64 clients in the first minute of load on a new cluster, without a warm-up. Each client has one
 * registration in flight.
 *
 * <p>The clients stop for a moment at exactly 100,000 instances, and the resident memory is read. All systems have then done the same
 * work since their start. A system that has fewer instances after the minute gets the rest afterwards.
 */
final class FirstMinuteSuite implements ShareableSuite {
    static final String REGISTRATIONS = "first minute of registrations, 64 clients";

    private static final int CLIENTS = 64;
    /** The minute ends early at this number, because all instances must fit into a registry with the default limits. */
    private static final int MAX_INSTANCES = 500_000;
    /** In a shorter time, a system may complete no registration. */
    private static final Duration SHORTEST_RUN = Duration.ofSeconds(1);

    private static final Duration FILL_TIMEOUT = Duration.ofMinutes(10);
    private static final Instances REGISTERED = new Instances("first", 200, MAX_INSTANCES);
    /** These are registered before the minute begins, because some clients connect only for their first request. */
    private static final Instances FIRST_OF_EACH = new Instances(REGISTERED.service(), REGISTERED.services(), CLIENTS);

    private final int instances;

    /** Creates a suite that reads the memory at this number of instances. */
    FirstMinuteSuite(int instances) {
        this.instances = instances;
    }

    String memory() {
        return "memory with " + instances + " instances";
    }

    @Override
    public List<String> workloads() {
        return List.of(REGISTRATIONS, memory());
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.firstMinute();
    }

    @Override
    public Duration lengthOf(List<String> selected, Scale scale) {
        return length(scale);
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        try (Target target = ManyTargets.connect(cluster, CLIENTS)) {
            FIRST_OF_EACH.fill(target, CLIENTS);
            Load load = new Load(target);
            Duration minute = trial.scale().firstMinute();
            CpuUsage cpu = CpuUsage.start(cluster);
            load.register(minute, instances);
            boolean filledInTime = load.count() == instances;
            if (filledInTime) {
                reportMemory(trial, cluster, load);
            }
            if (trial.wants(REGISTRATIONS)) {
                Duration rest = minute.minus(load.time);
                if (rest.compareTo(SHORTEST_RUN) >= 0) {
                    load.register(rest, MAX_INSTANCES);
                }
                Figures figures = Figures.of(Figure.OPERATIONS_PER_SECOND, load.perSecond());
                trial.report(
                        REGISTRATIONS,
                        cpu.addCompilersTo(cpu.addTo(figures, load.acknowledged))
                                .and(Figure.FAILURES, load.failures));
            }
            if (!filledInTime && trial.wants(memory())) {
                load.register(FILL_TIMEOUT, instances);
                reportMemory(trial, cluster, load);
            }
        }
    }

    private void reportMemory(Trial trial, Cluster cluster, Load load) {
        if (trial.wants(memory())) {
            if (load.count() - load.failures != instances) {
                throw new IllegalStateException(
                        (load.count() - load.failures) + " instances were registered (expected: " + instances + ")");
            }
            trial.report(memory(), Figures.of(Figure.RESIDENT_MEGABYTES, Memory.residentOf(cluster)));
        }
    }

    /** Registers instances in several runs, and adds up the results. */
    private static final class Load {
        private final Target target;
        private final AtomicLong numbers = new AtomicLong(FIRST_OF_EACH.count());
        private Duration time = Duration.ZERO;
        private long acknowledged;
        private int failures;

        private Load(Target target) {
            this.target = target;
        }

        /** Registers until the time is over, or until this number of registrations has been sent in all. */
        void register(Duration longest, int total) throws InterruptedException {
            ClosedLoop.Result result = ClosedLoop.run(
                    CLIENTS, longest, total - count(), numbers, number -> REGISTERED.register(target, number));
            time = time.plusNanos(Math.round(result.seconds() * 1e9));
            acknowledged += result.operations();
            failures += result.failures();
        }

        /** The registrations that were sent. */
        long count() {
            return numbers.get();
        }

        double perSecond() {
            return acknowledged * 1e9 / time.toNanos();
        }
    }
}
