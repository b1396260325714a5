// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.core.RegistryState;
import dev.muster.internal.v1.Settings;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.testing.simulation.client.Applications;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.log.SimulatedLog;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.testing.simulation.node.SimulatedCluster.Member;
import dev.muster.testing.simulation.node.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** All that exists in one run: the network, the applications, and the cluster that is in charge. Not thread-safe. */
final class World {
    static final List<Member> FIRST_SITE = site("a");
    static final List<Member> SECOND_SITE = site("b");

    /** Much longer than any election. */
    private static final Duration LONGEST_RECOVERY = Duration.ofSeconds(20);

    /** Two clocks differ by less than a second. */
    private static final Duration CLOCK_ERROR = Duration.ofMillis(500);

    private static final Duration LOST_HOST = Duration.ofMillis(230);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    final Scheduler scheduler;
    final SimulatedNetwork network;
    final Applications applications;
    final List<Member> founders;
    private SimulatedCluster cluster;

    /** Founds a cluster at the first site. */
    World(Scheduler scheduler, int featureLevel) {
        this(scheduler, new SimulatedNetwork(scheduler), FIRST_SITE, featureLevel, SimulatedLog.WITHOUT_BUDGET);
    }

    /** Founds a cluster in a network that the clusters of other worlds may share. */
    World(Scheduler scheduler, SimulatedNetwork network, List<Member> founders, int featureLevel, Settings settings) {
        this.founders = founders;
        this.scheduler = scheduler;
        this.network = network;
        this.applications = new Applications(scheduler, network);
        this.cluster = SimulatedCluster.found(scheduler, network, founders, featureLevel, settings);
        putInCharge(cluster);
    }

    static List<Member> site(String name) {
        return Stream.of(1, 2, 3)
                .map(number -> new Member(name + number, name + number + ":7700"))
                .toList();
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    /** Makes a new cluster the one whose log is the truth. */
    void putInCharge(SimulatedCluster next) {
        cluster = next;
        for (SimulatedNode node : next.nodes()) {
            node.host().setWallClockError(scheduler.between(CLOCK_ERROR.negated(), CLOCK_ERROR));
        }
        next.onMajorityRestart(applications::majorityRestarted);
        next.addCommitListener(new ReplicaListener() {
            @Override
            public void onApplied(RegistryState state) {
                applications.committed(state);
            }
        });
    }

    /** Waits until all nodes serve. From then on, progress is due. */
    void awaitReady() {
        long end = scheduler.nanoTime() + LONGEST_RECOVERY.toNanos();
        do {
            if (scheduler.nanoTime() > end) {
                throw new AssertionError("not all nodes serve (expected: within " + LONGEST_RECOVERY.toSeconds()
                        + " s after the end of a fault)");
            }
            scheduler.runFor(CHECK_INTERVAL);
        } while (!cluster.isReady() || !cluster.hasBegun());
        scheduler.trace("REPAIRED", "all nodes serve");
        applications.registryWorks(true);
    }

    /** Drops all packets of the node's machine. If the node leads, its followers notice that before their timeout. */
    SimulatedNetwork.Cut silence(SimulatedNode node) {
        var _ = scheduler.schedule(
                scheduler.between(LOST_HOST, LOST_HOST.plusMillis(100)), () -> cluster.noticeLostHost(node));
        return network.isolate(node.name());
    }

    /** Lets some time pass. */
    void pass(Duration least, Duration most) {
        scheduler.runFor(scheduler.between(least, most));
    }

    boolean chance(int percent) {
        return scheduler.random().nextInt(100) < percent;
    }

    <T> T anyOf(List<T> choices) {
        return choices.get(scheduler.random().nextInt(choices.size()));
    }

    /** Draws the time of a fault: either about that of an election, or longer than all timeouts of a client. */
    Duration faultTime() {
        return chance(60)
                ? scheduler.between(Duration.ofMillis(200), Duration.ofSeconds(6))
                : scheduler.between(Duration.ofSeconds(6), Duration.ofSeconds(36));
    }
}
