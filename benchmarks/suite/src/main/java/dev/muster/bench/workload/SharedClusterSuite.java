// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs the {@link FleetRows} of a system on one cluster. Each system runs the selected rows in the same order, and each row has new
 * clients and its own {@link WarmUp}.
 */
final class SharedClusterSuite implements Suite {
    private static final List<Cluster.Kind> WITH_PEERS =
            List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);

    private static final List<Cluster.Kind> RELEASES_AND_ETCD =
            List.of(MusterCluster.KIND, MusterCluster.PREVIOUS, EtcdCluster.KIND);
    private static final List<Cluster.Kind> ALL =
            List.of(MusterCluster.KIND, MusterCluster.PREVIOUS, EtcdCluster.KIND, ZooKeeperCluster.KIND);

    private final List<Part> parts;

    /** The selected workloads of one suite. */
    private record Part(ShareableSuite suite, List<String> workloads, List<Cluster.Kind> kinds) {
        /** The cluster is idle for only half of the warm-up before its CPU time is measured. */
        Scale scale(Scale whole) {
            return suite instanceof IdleSuite ? whole.warmUp(whole.warmUp().dividedBy(2)) : whole;
        }

        Duration length(Scale whole) {
            return suite.lengthOf(workloads, scale(whole));
        }
    }

    SharedClusterSuite(Scale scale, Predicate<String> wants) {
        Parts suites = new Parts(Suite.all(scale), wants);
        this.parts = Stream.of(
                        suites.of(List.of(FleetRows.IDLE), ALL),
                        suites.of(List.of(FleetRows.COMMAND), RELEASES_AND_ETCD),
                        // The first load, because it needs nodes that are cold and empty.
                        suites.of(FleetRows.firstMinute(scale).workloads(), ALL),
                        suites.of(List.of(FleetRows.MANY_CLIENTS), ALL),
                        suites.of(List.of(FleetRows.LONE_WRITE), ALL),
                        suites.of(List.of(FleetRows.LONE_LOOKUP), ALL),
                        suites.of(List.of(FleetRows.STEADY), ALL),
                        suites.of(FleetRows.HAND_OVERS, ALL),
                        // Before the rows with many registrations, whose instances are removed during the next row.
                        suites.of(List.of(FleetRows.events(scale)), ALL),
                        suites.of(FleetRows.DELAYS, ALL),
                        suites.of(List.of(FleetRows.MANY_LOOKUPS), ALL),
                        suites.of(List.of(FleetRows.MANY_IN_FLIGHT), ALL),
                        // The last one, because nodes that have restarted are cold.
                        suites.of(List.of(FleetRows.FAILOVER), ALL))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Finds the suites of workloads. */
    private record Parts(List<Suite> all, Predicate<String> wants) {
        Optional<Part> of(List<String> workloads, List<Cluster.Kind> kinds) {
            Suite suite = all.stream()
                    .filter(candidate -> candidate.workloads().containsAll(workloads))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no suite has " + workloads));
            List<String> wanted = workloads.stream().filter(wants).toList();
            return wanted.isEmpty() ? Optional.empty() : Optional.of(new Part((ShareableSuite) suite, wanted, kinds));
        }
    }

    private List<Part> partsOf(Cluster.Kind kind) {
        return parts.stream().filter(part -> part.kinds().contains(kind)).toList();
    }

    @Override
    public List<String> workloads() {
        return parts.stream().flatMap(part -> part.workloads().stream()).toList();
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return WITH_PEERS.stream().filter(kind -> !partsOf(kind).isEmpty()).toList();
    }

    @Override
    public Duration length(Scale scale) {
        return length(scale, MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale, Cluster.Kind kind) {
        return partsOf(kind).stream().map(part -> part.length(scale)).reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start()) {
            for (Part part : partsOf(trial.kind())) {
                part.suite().measure(trial.with(part.scale(trial.scale()), part.workloads()::contains), cluster);
            }
            cluster.kill();
        }
    }
}
