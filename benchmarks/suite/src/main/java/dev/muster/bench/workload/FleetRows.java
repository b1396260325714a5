// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Comparison;
import dev.muster.bench.report.Figure;
import dev.muster.bench.zookeeper.ZooKeeperCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** The workloads that fleets feel, and what Muster is compared with in each: the selection {@code --fleet}. Stateless. */
public final class FleetRows {
    static final String IDLE = "idle cluster";
    static final String COMMAND = "command that prints a service";
    static final String LONE_WRITE = "register, 1 in flight";
    static final String LONE_LOOKUP = "lookup of one, 1 in flight";
    static final String STEADY = "steady load, 100 changes/s";
    static final String MANY_CLIENTS = "register, 64 clients";
    static final String MANY_IN_FLIGHT = "register, 1024 in flight";
    static final String MANY_LOOKUPS = "lookup of one, 1024 in flight";
    static final String FAILOVER = "gap at kill -9 of the leader";
    static final List<String> HAND_OVERS =
            List.of("hand-over of a lock, 2 contenders", "hand-over of a lock, 64 contenders");
    static final List<String> DELAYS = new NodeDelaySuite().workloads();

    private static final List<String> ETCD = List.of(EtcdCluster.KIND.title());
    private static final List<String> ZOOKEEPER = List.of(ZooKeeperCluster.KIND.title());
    private static final List<String> PEERS = List.of(EtcdCluster.KIND.title(), ZooKeeperCluster.KIND.title());
    private static final List<String> PREVIOUS = List.of(MusterCluster.PREVIOUS.title());

    private FleetRows() {}

    /** The suites that measure those of the workloads that are selected. */
    public static List<Suite> suites(Scale scale, Predicate<String> wants) {
        return List.of(new SharedClusterSuite(scale, wants), returning(scale), new CrashSuite());
    }

    private static Suite returning(Scale scale) {
        return new ReturnSuite(scale.clients().returning());
    }

    /** The registrations in the first minute, and the memory. */
    static FirstMinuteSuite firstMinute(Scale scale) {
        return new FirstMinuteSuite(scale.fleetSize());
    }

    static String events(Scale scale) {
        return "events to " + Collections.max(scale.watchers()) + " watchers";
    }

    /** The lines of the table of ratios. */
    public static List<Comparison> comparisons(Scale scale) {
        String returning = returning(scale).workloads().get(0);
        String memory = firstMinute(scale).memory();
        List<Comparison> all = new ArrayList<>(List.of(
                new Comparison(FirstMinuteSuite.REGISTRATIONS, Figure.OPERATIONS_PER_SECOND, ETCD),
                new Comparison(FirstMinuteSuite.REGISTRATIONS, Figure.OPERATIONS_PER_SECOND, ZOOKEEPER),
                new Comparison(FirstMinuteSuite.REGISTRATIONS, Figure.OPERATIONS_PER_SECOND, PREVIOUS),
                new Comparison(memory, Figure.RESIDENT_MEGABYTES, ETCD),
                new Comparison(memory, Figure.RESIDENT_MEGABYTES, ZOOKEEPER),
                new Comparison(memory, Figure.RESIDENT_MEGABYTES, PREVIOUS),
                new Comparison(MANY_CLIENTS, Figure.OPERATIONS_PER_SECOND, ETCD),
                new Comparison(MANY_CLIENTS, Figure.OPERATIONS_PER_SECOND, ZOOKEEPER),
                new Comparison(MANY_CLIENTS, Figure.OPERATIONS_PER_SECOND, PREVIOUS),
                new Comparison(new CrashSuite().workloads().get(0), Figure.LONGEST_MILLIS, PEERS),
                new Comparison(LONE_WRITE, Figure.OPERATIONS_PER_SECOND, ETCD),
                new Comparison(LONE_WRITE, Figure.OPERATIONS_PER_SECOND, PREVIOUS),
                new Comparison(LONE_WRITE, Figure.P50_MILLIS, ETCD),
                new Comparison(LONE_WRITE, Figure.P50_MILLIS, ZOOKEEPER),
                new Comparison(LONE_LOOKUP, Figure.OPERATIONS_PER_SECOND, ZOOKEEPER),
                new Comparison(returning, Figure.SECONDS, PEERS),
                new Comparison(returning, Figure.SECONDS, PREVIOUS),
                new Comparison(returning, Figure.SERVING_SECONDS, PEERS),
                new Comparison(STEADY, Figure.SERVER_CPU_PER_MINUTE, ETCD),
                new Comparison(STEADY, Figure.SERVER_CPU_PER_MINUTE, ZOOKEEPER),
                new Comparison(IDLE, Figure.IDLE_CPU_PER_MINUTE, ETCD),
                new Comparison(IDLE, Figure.IDLE_CPU_PER_MINUTE, PREVIOUS),
                new Comparison(IDLE, Figure.RESIDENT_MEGABYTES, ETCD),
                new Comparison(COMMAND, Figure.P50_MILLIS, PREVIOUS),
                new Comparison(COMMAND, Figure.P50_MILLIS, ETCD),
                new Comparison(MANY_IN_FLIGHT, Figure.OPERATIONS_PER_SECOND, PREVIOUS),
                new Comparison(MANY_IN_FLIGHT, Figure.OPERATIONS_PER_SECOND, ETCD),
                new Comparison(MANY_LOOKUPS, Figure.OPERATIONS_PER_SECOND, PEERS),
                new Comparison(FAILOVER, Figure.GAP_MILLIS, PEERS),
                new Comparison(FAILOVER, Figure.GAP_MILLIS, PREVIOUS),
                new Comparison(events(scale), Figure.EVENTS_PER_SECOND, PEERS),
                new Comparison(events(scale), Figure.EVENTS_PER_SECOND, PREVIOUS)));
        for (String delay : DELAYS) {
            all.add(new Comparison(delay, Figure.P50_MILLIS, ETCD));
            all.add(new Comparison(delay, Figure.P99_MILLIS, ETCD));
            all.add(new Comparison(delay, Figure.P50_MILLIS, PREVIOUS));
            all.add(new Comparison(delay, Figure.P99_MILLIS, PREVIOUS));
        }
        HAND_OVERS.forEach(lock -> all.add(new Comparison(lock, Figure.HAND_OVERS_PER_SECOND, PEERS)));
        return List.copyOf(all);
    }
}
