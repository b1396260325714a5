// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.system.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group of workloads that share a cluster. Each round has a new cluster. Workloads that would influence each other
 * are in different suites, so that the results do not depend on the selection of workloads. Stateless.
 */
public interface Suite {
    /** All suites, in the order of the table. */
    static List<Suite> all(Scale scale) {
        return Stream.<List<Suite>>of(
                        LoadSuite.all(),
                        List.of(new FirstMinuteSuite(scale.fleetSize()), new BurstMemorySuite()),
                        List.of(
                                new RestartSuite(),
                                new CatchUpSuite(10 * scale.services()),
                                new HandshakeSuite(),
                                new TlsLoadSuite(),
                                new ReturnSuite(scale.clients().returning())),
                        List.of(
                                new NodeLossSuite(scale.clients().returning()),
                                StormSuite.withViews(scale.clients().returning()),
                                StormSuite.besideBusyLoop(scale.clients().storming()),
                                new ConnectedSuite(scale.clients().connected())),
                        List.of(FailoverSuite.kills(), FailoverSuite.pauses()),
                        List.of(new LostHostSuite(), new LostHostFleetSuite()),
                        WatchSuite.all(scale),
                        List.of(new NodeDelaySuite(), new CrashSuite()),
                        List.of(new LockSuite()),
                        List.of(new CheckSuite(scale.services()), new PodSuite(scale.services())),
                        ReadGrowthSuite.all(scale),
                        List.of(new UnitsSuite()),
                        RateSuite.all(),
                        List.of(new IdleSuite(), new CommandSuite(), new KeeperSuite()))
                .flatMap(List::stream)
                .toList();
    }

    /** The names of the workloads. */
    List<String> workloads();

    /** The systems that support these workloads. */
    List<Cluster.Kind> kinds();

    /** Null if this run can measure the workloads, otherwise the reason why not. */
    default @Nullable String missing() {
        return null;
    }

    /** Estimates the duration of all workloads for one system in one round, with the longest warm-up, without start and end of the cluster. */
    Duration length(Scale scale);

    /** Like {@link #length(Scale)}, for suites in which the systems run different workloads. */
    default Duration length(Scale scale, Cluster.Kind kind) {
        return length(scale);
    }

    /** The most connections of one process, if they may exceed the limits of a machine. */
    default int connections() {
        return 0;
    }

    /** Whether this process generates the load, and so has to be warm. */
    default boolean hasLoadInThisProcess() {
        return true;
    }

    /** Measures the selected workloads. */
    void run(Trial trial) throws Exception;
}
