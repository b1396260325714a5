// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.config.check.CheckProblem;
import dev.muster.core.RegistryState;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.support.Scale;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.v1.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checkers under the faults that seeds choose: of nodes, of the whole cluster, of checkers and of targets. */
final class CheckerSeedsTest {
    @Test
    @Tag("system")
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void manySeedsPass() {
        Simulations.of(scheduler -> {
                    new Course(new CheckedSite(scheduler)).run();
                })
                .run(Scale.of(30, 200));
    }

    private static final class Course {
        private static final int TARGETS = 24;
        /** Targets up to this one are always healthy. */
        private static final int STEADY = 6;
        /** A probe, the timeout of a write, a lease and an election. Time without a majority does not count. */
        private static final int MAX_AGE_SECONDS = 25;

        private static final List<CheckProblem> PROBLEMS =
                List.of(CheckProblem.TIMEOUT, CheckProblem.REFUSED, CheckProblem.http(503));

        private final CheckedSite site;
        private final World world;
        private final Host[] checkers = new Host[3];
        private final int[] lastHealthy = new int[TARGETS + 1];
        private final int[] lastIll = new int[TARGETS + 1];
        private final List<String> violations = new ArrayList<>();
        private SimulatedCluster judged;
        private RegistryState before;
        private int seconds = 2 * MAX_AGE_SECONDS;
        private int starts;
        private boolean hasFaults = true;
        private boolean hasMajority = true;

        Course(CheckedSite site) {
            this.site = site;
            this.world = site.world;
        }

        void run() {
            for (int target = 1; target <= TARGETS; target++) {
                site.write(Change.register(CheckedSite.instance(
                        target, world.anyOf(List.of("", ",'every':'1s','failures':1", ",'every':'3s'")))));
            }
            Arrays.setAll(checkers, i -> site.startChecker("c" + ++starts));
            eachSecond();
            injectFaultsOfTheRegistry();
            hasFaults = false;
            // Faults of checkers end; then held leases, the wait after the silence of most hosts, and that of flapping
            // targets.
            site.scheduler.runFor(ofMinutes(3));
            if (world.chance(50)) {
                site.blind.add(checkers[0].name());
                site.scheduler.runFor(ofMinutes(2));
            }
            assertThat(violations).isEmpty();
            for (int target = 1; target <= TARGETS; target++) {
                assertThat(site.listed(target)).as("target %d", target).matches(expected(target));
            }
            long revision = site.state().revision();
            site.scheduler.runFor(ofSeconds(40));
            assertThat(site.state().revision())
                    .as("the revision while nothing changes")
                    .isEqualTo(revision);
        }

        private String expected(int target) {
            CheckProblem problem = site.problems.get(target);
            if (site.blind.isEmpty()) {
                return problem == null ? "up|draining" : "(down|draining): " + problem + ",.*";
            }
            return problem == null ? "(up|draining)(: .* reaches it)?" : "(down|draining): .*";
        }

        private void injectFaultsOfTheRegistry() {
            NodeFaults nodeFaults = new NodeFaults(world);
            Disasters disasters = new Disasters(world);
            for (int fault = 0; fault < 5; fault++) {
                disasters.takeBackup();
                world.pass(ofSeconds(5), ofSeconds(30));
                hasMajority = world.chance(65);
                world.anyOf(
                                hasMajority
                                        ? nodeFaults.ofMinority()
                                        : world.chance(60) ? nodeFaults.ofMajority() : disasters.all(false))
                        .run();
                world.awaitReady();
                hasMajority = true;
            }
        }

        private void eachSecond() {
            seconds += hasMajority ? 1 : 0;
            if (hasFaults && world.chance(50)) {
                changeTarget(site.scheduler.random().nextInt(STEADY, TARGETS) + 1);
            }
            if (hasFaults && world.chance(6)) {
                disturbChecker(site.scheduler.random().nextInt(checkers.length));
            }
            for (int target = 1; target <= TARGETS; target++) {
                (site.problems.containsKey(target) ? lastIll : lastHealthy)[target] = seconds;
            }
            if (!world.cluster().equals(judged)) {
                judged = world.cluster();
                before = null;
                judged.addCommitListener(new ReplicaListener() {
                    @Override
                    public void onApplied(RegistryState state) {
                        judge(state);
                    }
                });
            }
            var _ = site.scheduler.schedule(ofSeconds(1), this::eachSecond);
        }

        private void changeTarget(int target) {
            if (site.problems.remove(target) == null) {
                site.problems.put(target, world.anyOf(PROBLEMS));
            }
            site.scheduler.trace("TARGET", target + ": " + site.problems.get(target));
            if (world.chance(6)) {
                var _ = site.operator.writeDirectAsync(Change.update(
                        CheckedSite.key(target), InstanceUpdate.none().status(InstanceStatus.DRAINING)));
            }
        }

        private void disturbChecker(int index) {
            Host host = checkers[index];
            if (!host.isRunning()) {
                return;
            }
            Fault fault =
                    world.anyOf(List.of(Fault.APPLICATION_KILLED, Fault.APPLICATION_PAUSED, Fault.APPLICATION_CUT_OFF));
            fault.note(site.scheduler, host);
            Runnable repair;
            if (fault == Fault.APPLICATION_KILLED) {
                host.kill();
                repair = () -> checkers[index] = site.startChecker("c" + ++starts);
            } else if (fault == Fault.APPLICATION_PAUSED) {
                host.pause();
                repair = host::resume;
            } else {
                repair = world.network.isolate(host.name())::repair;
            }
            var _ = site.scheduler.schedule(world.faultTime(), repair);
        }

        /** No drain ends, and each new status was true a short time ago. */
        private void judge(RegistryState state) {
            for (int target = 1; before != null && target <= TARGETS; target++) {
                Status old = CheckedSite.find(before, target).status();
                Status next = CheckedSite.find(state, target).status();
                int age = seconds - (next == Status.STATUS_UP ? lastHealthy : lastIll)[target];
                if (next != old
                        && next != Status.STATUS_DRAINING
                        && (old == Status.STATUS_DRAINING || age > MAX_AGE_SECONDS)) {
                    violations.add(
                            "at " + Duration.ofNanos(site.scheduler.nanoTime()).toSeconds() + " s, target " + target
                                    + " went from " + old + " to " + next + ", which was true " + age + " s before");
                }
            }
            before = state;
        }
    }
}
