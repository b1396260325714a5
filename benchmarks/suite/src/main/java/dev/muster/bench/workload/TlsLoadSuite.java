// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.muster.SingleNode;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.cli.load.ClosedLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Loads a node with mutual TLS and a node without TLS at the same time. Runs that follow each other differ by more than TLS costs.
 */
final class TlsLoadSuite implements Suite {

    private static final int IN_FLIGHT = 64;
    private static final Instances INSTANCES = Instances.ofOne("tls", 100);
    private static final String WRITES = "side by side, writes";
    private static final String LOOKUPS = "side by side, lookups";
    private static final String WITH = " with TLS";
    private static final String WITHOUT = " without TLS";

    @Override
    public List<String> workloads() {
        return List.of(WRITES + WITH, WRITES + WITHOUT, LOOKUPS + WITH, LOOKUPS + WITHOUT);
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.warmUp().plus(scale.time()).multipliedBy(2);
    }

    @Override
    public boolean hasLoadInThisProcess() {
        return false;
    }

    private interface Operation {
        CompletableFuture<?> start(Target target, long number);
    }

    @Override
    public void run(Trial trial) throws Exception {
        Path folder = trial.emptyFolder();
        try (SingleNode secure = SingleNode.withTls(trial.kind(), folder.resolve("tls"), 1);
                SingleNode open = SingleNode.plaintext(trial.kind(), folder.resolve("plaintext"));
                Target with = secure.connect();
                Target without = open.connect()) {
            INSTANCES.fill(with);
            INSTANCES.fill(without);
            compare(trial, WRITES, with, without, INSTANCES::update);
            compare(
                    trial,
                    LOOKUPS,
                    with,
                    without,
                    (target, number) -> INSTANCES.lookupOne(target, number % INSTANCES.count()));
        }
    }

    private static void compare(Trial trial, String name, Target with, Target without, Operation operation)
            throws Exception {
        FutureTask<Figures> other = new FutureTask<>(() -> load(trial.scale(), without, operation));
        new Thread(other, "load without TLS").start();
        trial.report(name + WITH, load(trial.scale(), with, operation));
        trial.report(name + WITHOUT, other.get());
    }

    private static Figures load(Scale scale, Target target, Operation operation) throws InterruptedException {
        AtomicLong numbers = new AtomicLong();
        if (!scale.warmUp().isZero()) {
            var _ = ClosedLoop.run(IN_FLIGHT, scale.warmUp(), numbers, number -> operation.start(target, number));
        }
        ClosedLoop.Result result =
                ClosedLoop.run(IN_FLIGHT, scale.time(), numbers, number -> operation.start(target, number));
        return Figures.of(Figure.OPERATIONS_PER_SECOND, result.perSecond()).and(Figure.FAILURES, result.failures());
    }
}
