// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures how long the command line takes to print a small service, from the start of its process to its end. The command is
 * {@code muster services get} or {@code etcdctl get}.
 */
final class CommandSuite implements ShareableSuite {
    private static final Instances LISTED = Instances.ofOne("listed", 3);

    /** The first runs fill the page cache, and load the classes of the nodes. */
    private static final int UNCOUNTED_RUNS = 2;

    private static final int MIN_RUNS = 3;

    @Override
    public List<String> workloads() {
        return List.of("command that prints a service");
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return List.of(MusterCluster.KIND, EtcdCluster.KIND);
    }

    @Override
    public Duration length(Scale scale) {
        return scale.time().plusSeconds(UNCOUNTED_RUNS);
    }

    @Override
    public void measure(Trial trial, Cluster cluster) throws Exception {
        if (trial.kind().equals(EtcdCluster.KIND) && !EtcdCluster.hasCommand()) {
            System.err.println(
                    "the command of etcd is left out: there is no etcdctl on the PATH (Debian package etcd-client)");
            return;
        }
        try (Target target = cluster.connect()) {
            LISTED.fill(target);
            List<String> command = cluster.lookupCommand(LISTED.service());
            for (int i = 0; i < UNCOUNTED_RUNS; i++) {
                var _ = millis(command);
            }
            List<Double> runs = new ArrayList<>();
            long start = System.nanoTime();
            while (runs.size() < MIN_RUNS
                    || System.nanoTime() - start < trial.scale().time().toNanos()) {
                runs.add(millis(command));
            }
            Collections.sort(runs);
            trial.report(
                    workloads().get(0),
                    Figures.of(Figure.P50_MILLIS, runs.get(runs.size() / 2))
                            .and(Figure.LONGEST_MILLIS, Collections.max(runs)));
        }
    }

    private static double millis(List<String> command) throws IOException, InterruptedException {
        long start = System.nanoTime();
        String output = Node.run(command);
        long end = System.nanoTime();
        for (int number = 0; number < LISTED.count(); number++) {
            if (!output.contains(LISTED.id(number))) {
                throw new IOException(command + " does not print the instance " + LISTED.id(number) + ": " + output);
            }
        }
        return (end - start) / 1e6;
    }
}
