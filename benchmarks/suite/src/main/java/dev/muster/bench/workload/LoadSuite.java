// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.eureka.EurekaCluster;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Measures throughput and latency of registrations and consistent lookups with a fixed number of requests in flight. Each of 64
 * clients has one registration in flight. The resident memory depends on the throughput, so systems are compared by that of
 * {@link FirstMinuteSuite}.
 *
 * <p>The load generator is a closed loop, and each instance has a lease or session. Muster has its Java client; the previous release has
 * the current one. etcd has four connections to the leader, and its keys are spread over 5,000 leases, because it visits all keys of a
 * lease at each write. ZooKeeper has asynchronous calls to the leader. Its lookup is {@code sync} and a read, which is not linearizable:
 * a leader that was replaced without noticing it returns old data.
 */
final class LoadSuite implements ShareableSuite {
    /** Bounded, because all instances must fit into a registry with the default limits. */
    private static final int MAX_NEW_IN_WARM_UP = 300_000;

    /** The service for lookups. */
    private static final Instances READ = Instances.ofOne("read", 100);

    private static final List<Workload> WORKLOADS = List.of(
            new Workload("register, 1 in flight", 1, Operation.REGISTER),
            new Workload("register, 64 in flight", 64, Operation.REGISTER),
            new Workload("register, 1024 in flight", 1024, Operation.REGISTER),
            new Workload("register, 2048 in flight", 2048, Operation.REGISTER),
            new Workload("register, 64 clients", 64, Operation.REGISTER, 64),
            new Workload("lookup of one, 1 in flight", 1, Operation.LOOKUP_ONE),
            new Workload("lookup of one, 64 in flight", 64, Operation.LOOKUP_ONE),
            new Workload("lookup of one, 1024 in flight", 1024, Operation.LOOKUP_ONE),
            new Workload("lookup of a service of 100, 1 in flight", 1, Operation.LOOKUP_SERVICE),
            new Workload("lookup of a service of 100, 64 in flight", 64, Operation.LOOKUP_SERVICE),
            new Workload("9 lookups to 1 registration, 64 in flight", 64, Operation.MIXED));

    private enum Operation {
        REGISTER,
        LOOKUP_ONE,
        LOOKUP_SERVICE,
        MIXED
    }

    private final Workload workload;

    private LoadSuite(Workload workload) {
        this.workload = workload;
    }

    static List<Suite> all() {
        return WORKLOADS.stream().<Suite>map(LoadSuite::new).toList();
    }

    @Override
    public List<String> workloads() {
        return List.of(workload.name());
    }

    @Override
    public List<Cluster.Kind> kinds() {
        List<Cluster.Kind> consistent = List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);
        return workload.clients() == 1
                ? Stream.concat(consistent.stream(), Stream.of(EurekaCluster.KIND))
                        .toList()
                : consistent;
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(scale.time());
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        AtomicLong numbers = new AtomicLong();
        try (Target target = workload.connect(cluster)) {
            READ.fill(target, workload.clients() == 1 ? READ.count() : workload.clients());
            WarmUp warmUp = WarmUp.of(trial, cluster);
            WarmUp.Load own = workload.warmUp(target, workload.inFlight(), numbers);
            if (workload.inFlight() < WarmUp.HIGH_LOAD) {
                warmUp.settleBoth(workload.warmUp(target, WarmUp.HIGH_LOAD, numbers), own);
            } else {
                warmUp.settle(own);
            }
            Figures figures = measureEnough(trial.scale(), cluster, target, numbers);
            trial.report(
                    workload.name(), warmUp.addTo(figures.and(Figure.RESIDENT_MEGABYTES, Memory.residentOf(cluster))));
        }
    }

    /** Repeats the measurement with twice the time until it has enough operations for a p99. */
    private Figures measureEnough(Scale scale, Cluster cluster, Target target, AtomicLong numbers)
            throws InterruptedException {
        for (Duration time = scale.time(); ; time = time.multipliedBy(2)) {
            CpuUsage cpu = CpuUsage.start(cluster);
            ClosedLoop.Result result = workload.run(target, time, numbers);
            if (result.operations() >= scale.samples()) {
                return cpu.addCompilersTo(figures(result, cpu));
            }
        }
    }

    /** Returns the figures of a closed loop, with its CPU time. */
    private static Figures figures(ClosedLoop.Result result, CpuUsage cpu) {
        Figures figures = Figures.of(Figure.OPERATIONS_PER_SECOND, result.perSecond())
                .and(Figure.P50_MILLIS, result.p50() / 1000.0)
                .and(Figure.P99_MILLIS, result.p99() / 1000.0)
                .and(Figure.P999_MILLIS, result.p999() / 1000.0);
        return cpu.addTo(figures, result.operations()).and(Figure.FAILURES, result.failures());
    }

    /** A kind of operation, the number of requests in flight, and the number of clients that send them. */
    private record Workload(String name, int inFlight, Operation operation, int clients, Instances written) {
        /** The keys of etcd outlive their client, so workloads that may share a cluster register in different services. */
        Workload(String name, int inFlight, Operation operation, int clients) {
            this(
                    name,
                    inFlight,
                    operation,
                    clients,
                    new Instances("load-" + clients + "-" + inFlight, 200, Integer.MAX_VALUE));
        }

        Workload(String name, int inFlight, Operation operation) {
            this(name, inFlight, operation, 1);
        }

        Target connect(Cluster cluster) throws Exception {
            return clients == 1 ? cluster.connect() : ManyTargets.connect(cluster, clients);
        }

        WarmUp.Load warmUp(Target target, int load, AtomicLong numbers) {
            return time -> {
                var _ = ClosedLoop.run(load, time, numbers, operations(target, number -> registerSome(target, number)));
            };
        }

        ClosedLoop.Result run(Target target, Duration time, AtomicLong numbers) throws InterruptedException {
            return ClosedLoop.run(
                    inFlight, time, numbers, operations(target, number -> written.register(target, number)));
        }

        /** Mostly changes registered instances, because a minute of registrations alone would fill the registry. */
        private CompletableFuture<?> registerSome(Target target, long number) {
            return number % 8 == 0 && number / 8 < MAX_NEW_IN_WARM_UP
                    ? written.register(target, number)
                    : READ.update(target, number);
        }

        private LongFunction<CompletableFuture<?>> operations(
                Target target, LongFunction<CompletableFuture<?>> register) {
            return switch (operation) {
                case REGISTER -> register;
                case LOOKUP_ONE -> number -> lookupOne(target);
                case LOOKUP_SERVICE ->
                    number -> target.lookupService(READ.service()).thenAccept(found -> {
                        if (found != READ.count()) {
                            throw new IllegalStateException("found " + found + " of " + READ.count() + " instances");
                        }
                    });
                case MIXED -> number -> number % 10 == 0 ? register.apply(number) : lookupOne(target);
            };
        }

        private static CompletableFuture<?> lookupOne(Target target) {
            return READ.lookupOne(target, ThreadLocalRandom.current().nextInt(READ.count()));
        }
    }
}
