// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.Target;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs the {@link FleetRows} of a system on one cluster, after one warm-up. Systems that are compared in a row have had the same
 * load before it: each runs the rows in the same order, up to the last one that needs it.
 */
final class SharedClusterSuite implements Suite {
    /** Each workload has this part of the warm-up for itself. */
    private static final int OWN_WARM_UP = 10;

    private static final Instances WARM_UP = Instances.ofOne("shared", 100);

    private static final List<Cluster.Kind> WITH_PEERS =
            List.of(MusterCluster.KIND, EtcdCluster.KIND, ZooKeeperCluster.KIND);

    private static final List<Cluster.Kind> RELEASES_AND_ETCD =
            List.of(MusterCluster.KIND, MusterCluster.PREVIOUS, EtcdCluster.KIND);
    private static final List<Cluster.Kind> ALL =
            List.of(MusterCluster.KIND, MusterCluster.PREVIOUS, EtcdCluster.KIND, ZooKeeperCluster.KIND);

    private final List<Part> beforeWarmUp;
    private final List<Part> afterWarmUp;

    /**
     * The selected workloads of one suite.
     *
     * @param warmUpDivisor by what the time of the warm-up is divided for them
     */
    private record Part(ShareableSuite suite, List<String> workloads, List<Cluster.Kind> kinds, int warmUpDivisor) {
        Scale scale(Scale whole) {
            return whole.warmUp(whole.warmUp().dividedBy(warmUpDivisor));
        }

        Duration length(Scale whole) {
            return suite.length(scale(whole))
                    .multipliedBy(workloads.size())
                    .dividedBy(suite.workloads().size());
        }
    }

    SharedClusterSuite(Scale scale, Predicate<String> wants) {
        Parts parts = new Parts(Suite.all(scale), wants);
        beforeWarmUp = Stream.of(
                        parts.of(List.of(FleetRows.IDLE), WITH_PEERS, 2),
                        parts.of(List.of(FleetRows.COMMAND), RELEASES_AND_ETCD, OWN_WARM_UP))
                .flatMap(Optional::stream)
                .toList();
        afterWarmUp = Stream.of(
                        parts.of(List.of(FleetRows.LONE_WRITE), ALL, OWN_WARM_UP),
                        parts.of(List.of(FleetRows.LONE_LOOKUP), ALL, OWN_WARM_UP),
                        parts.of(List.of(FleetRows.STEADY), ALL, OWN_WARM_UP),
                        parts.of(FleetRows.HAND_OVERS, ALL, OWN_WARM_UP),
                        // Before the registrations, whose instances are removed during the next row.
                        parts.of(List.of(FleetRows.events(scale)), ALL, OWN_WARM_UP),
                        parts.of(List.of(FleetRows.MANY_CLIENTS), ALL, OWN_WARM_UP),
                        parts.of(List.of(FleetRows.MANY_LOOKUPS), ALL, OWN_WARM_UP),
                        parts.of(List.of(FleetRows.MANY_IN_FLIGHT), ALL, OWN_WARM_UP),
                        parts.of(FleetRows.DELAYS, ALL, 2 * OWN_WARM_UP),

                        // The last one, because nodes that have restarted are cold.
                        parts.of(List.of(FleetRows.FAILOVER), ALL, 2 * OWN_WARM_UP))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Finds the suites of workloads. */
    private record Parts(List<Suite> all, Predicate<String> wants) {
        Optional<Part> of(List<String> workloads, List<Cluster.Kind> kinds, int warmUpDivisor) {
            Suite suite = all.stream()
                    .filter(candidate -> candidate.workloads().containsAll(workloads))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no suite has " + workloads));
            List<String> wanted = workloads.stream().filter(wants).toList();
            return wanted.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Part((ShareableSuite) suite, wanted, kinds, warmUpDivisor));
        }
    }

    private Stream<Part> parts() {
        return Stream.concat(beforeWarmUp.stream(), afterWarmUp.stream());
    }

    private static List<Part> of(Cluster.Kind kind, List<Part> parts) {
        return parts.stream().filter(part -> part.kinds().contains(kind)).toList();
    }

    @Override
    public List<String> workloads() {
        return parts().flatMap(part -> part.workloads().stream()).toList();
    }

    @Override
    public List<Cluster.Kind> kinds() {
        return WITH_PEERS.stream()
                .filter(kind -> parts().anyMatch(part -> part.kinds().contains(kind)))
                .toList();
    }

    @Override
    public Duration length(Scale scale) {
        return length(scale, MusterCluster.KIND);
    }

    @Override
    public Duration length(Scale scale, Cluster.Kind kind) {
        return of(kind, parts().toList()).stream()
                .map(part -> part.length(scale))
                .reduce(sharedWarmUp(scale, kind), Duration::plus);
    }

    /** Together with those of the first workload, it is the whole warm-up. */
    private Duration sharedWarmUp(Scale scale, Cluster.Kind kind) {
        return of(kind, afterWarmUp).isEmpty()
                ? Duration.ZERO
                : scale.warmUp().minus(scale.warmUp().dividedBy(OWN_WARM_UP));
    }

    @Override
    public void run(Trial trial) throws Exception {
        try (Cluster cluster = trial.start()) {
            measure(trial, cluster, beforeWarmUp);
            try (Target target = cluster.connect()) {
                WARM_UP.fill(target);
                trial.with(trial.scale().warmUp(sharedWarmUp(trial.scale(), trial.kind())), trial.wants())
                        .warmUp(target, WARM_UP);
            }
            measure(trial, cluster, afterWarmUp);
            cluster.kill();
        }
    }

    private static void measure(Trial trial, Cluster cluster, List<Part> parts) throws Exception {
        for (Part part : of(trial.kind(), parts)) {
            part.suite().measure(trial.with(part.scale(trial.scale()), part.workloads()::contains), cluster);
        }
    }
}
