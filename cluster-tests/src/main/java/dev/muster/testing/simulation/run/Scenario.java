// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.core.Limits;
import dev.muster.testing.check.Violation;
import dev.muster.testing.simulation.client.Applications;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.node.SimulatedCluster.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The course of one run: applications work, faults follow each other, all is repaired, and the checkers judge. Not thread-safe. */
final class Scenario {
    private static final Duration LEAST_TIME_OF_FAULTS = Duration.ofSeconds(60);
    private static final int LEAST_FAULTS = 3;
    private static final int LEAST_APPLICATIONS = 3;
    private static final String DEAD_ENDPOINT = "gone:7700";

    /** Some clusters begin at this level, which their first leader raises. */
    private static final int OLD_LEVEL = 3;

    private static final Duration SHORTEST_BREAK = Duration.ofSeconds(2);
    private static final Duration LONGEST_BREAK = Duration.ofSeconds(10);

    private final Scheduler scheduler;
    private final boolean twoSites;
    private final World world;
    private final NodeFaults nodeFaults;
    private final Disasters disasters;

    Scenario(Scheduler scheduler) {
        this.scheduler = scheduler;
        boolean oldLevel = scheduler.random().nextInt(10) == 0;
        this.twoSites = scheduler.random().nextInt(3) == 0;
        this.world = new World(scheduler, oldLevel ? OLD_LEVEL : Limits.FEATURE_LEVEL);
        this.nodeFaults = new NodeFaults(world);
        this.disasters = new Disasters(world);
    }

    /** Returns the violated guarantees, the earliest first. */
    List<Violation> run() {
        world.applications.start(LEAST_APPLICATIONS + (world.chance(25) ? 1 : 0), endpoints());
        world.awaitReady();
        List<ApplicationFaults> applicationFaults =
                List.of(ApplicationFaults.ofProcesses(world), ApplicationFaults.ofHeaps(world));
        applicationFaults.forEach(ApplicationFaults::start);
        for (int faults = 0; faults < LEAST_FAULTS || scheduler.nanoTime() < LEAST_TIME_OF_FAULTS.toNanos(); faults++) {
            world.pass(SHORTEST_BREAK, LONGEST_BREAK);
            disasters.takeBackup();
            world.pass(Duration.ZERO, SHORTEST_BREAK);
            world.anyOf(nextKindOfFaults()).run();
            world.awaitReady();
        }
        applicationFaults.forEach(ApplicationFaults::stop);
        world.applications.stopLoad();
        scheduler.runFor(Applications.SETTLING_TIME);
        world.cluster().checkStateHashes();
        return world.applications.verdict();
    }

    private List<Runnable> nextKindOfFaults() {
        if (world.chance(twoSites ? 30 : 8)) {
            return disasters.all(twoSites);
        }
        return world.chance(80) ? nodeFaults.ofMinority() : nodeFaults.ofMajority();
    }

    private List<String> endpoints() {
        if (!twoSites && world.chance(30)) {
            Fault.ENDPOINT_IS_A_BALANCER.note(scheduler, Balancer.ADDRESS);
            Balancer.start(world);
            return List.of(Balancer.ADDRESS);
        }
        List<String> endpoints =
                new ArrayList<>(World.FIRST_SITE.stream().map(Member::address).toList());
        if (twoSites) {
            World.SECOND_SITE.forEach(member -> endpoints.add(member.address()));
        } else if (world.chance(40)) {
            endpoints.add(DEAD_ENDPOINT);
            boolean silent = world.chance(50);
            (silent ? Fault.ENDPOINT_SILENT : Fault.ENDPOINT_REFUSES).note(scheduler, DEAD_ENDPOINT);
            if (silent) {
                var _ = world.network.isolate(DEAD_ENDPOINT);
            }
        }
        return List.copyOf(endpoints);
    }
}
