// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.MaintenanceEntry;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.support.Scale;
import dev.muster.support.SeedRunner;
import dev.muster.testing.simulation.client.SimulatedClients;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.v1.EndMaintenanceRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.MaintenanceGrpc;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.StartMaintenanceRequest;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An operator starts and ends maintenance, drains instances and updates them, while processes, checkers and nodes run under the faults that
 * seeds choose. Each committed state is judged, and readers get nothing else.
 */
final class MaintenanceSeedsTest {

    private final Multiset<String> reached = ConcurrentHashMultiset.create();
    private final SeedRunner seeds = Simulations.of(scheduler -> new Course(scheduler).run());

    @Tag("integration")
    @Test
    void seedsPass() {
        seeds.run(10);
    }

    @Test
    @Tag("integration")
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void manySeedsPass() {
        seeds.run(
                Scale.of(30, 100),
                reached,
                List.of(
                        "registered in maintenance",
                        "left maintenance",
                        "registered again while drained",
                        "updated with a check"));
    }

    /** Host N has the checked instance db/N, and the process of app/N. */
    private final class Course {
        private static final int HOSTS = 3;
        /** A probe, the timeout of a write, a lease and an election. Time without a majority does not count. */
        private static final int MAX_AGE_SECONDS = 25;

        private final CheckedSite site;
        private final World world;
        private final Host tools;
        private final Host[] processes = new Host[HOSTS + 1];
        private final int[] lastHealthy = new int[HOSTS + 1];
        /** The incarnations with a confirmed drain that the operator has not tried to end, by id. */
        private final Map<String, Long> drained = new HashMap<>();

        private final List<String> violations = new ArrayList<>();
        private SimulatedCluster judged;
        private RegistryState before;
        private int seconds;
        private int starts;
        private boolean hasFaults = true;
        private boolean hasMajority = true;

        Course(Scheduler scheduler) {
            this.site = new CheckedSite(scheduler);
            this.world = site.world;
            this.tools = site.scheduler.newHost("tools");
        }

        void run() {
            for (int host = 1; host <= HOSTS; host++) {
                site.write(Change.register(CheckedSite.instance(host, ",'every':'2s'")));
                startProcess(host);
            }
            site.startChecker("c1");
            site.startChecker("c2");
            eachSecond();
            injectFaultsOfTheRegistry();
            hasFaults = false;
            site.scheduler.runFor(ofMinutes(1));
            for (int host = 1; host <= HOSTS; host++) {
                scopes(host).forEach(this::end);
            }
            site.scheduler.runFor(ofMinutes(2));

            assertThat(violations).isEmpty();
            assertThat(site.state().maintenance().isEmpty()).isTrue();
            for (int host = 1; host <= HOSTS; host++) {
                assertThat(site.listed(host))
                        .as("db/%d", host)
                        .startsWith(site.problems.containsKey(host) ? "down" : "up");
                Instance app = find(site.state(), "app", host).toInstance();
                assertThat(app.getStatus().name())
                        .as("%s", app)
                        .endsWith(app.getOverrides().hasDrainedBy() ? "DRAINING" : "UP");
            }
        }

        private void injectFaultsOfTheRegistry() {
            NodeFaults nodeFaults = new NodeFaults(world);
            Disasters disasters = new Disasters(world);
            for (int fault = 0; fault < 3; fault++) {
                disasters.takeBackup();
                world.pass(ofSeconds(10), ofSeconds(40));
                hasMajority = world.chance(65);
                world.anyOf(
                                hasMajority
                                        ? nodeFaults.ofMinority()
                                        : world.chance(50) ? nodeFaults.ofMajority() : disasters.all(false))
                        .run();
                world.awaitReady();
                hasMajority = true;
            }
        }

        private void eachSecond() {
            seconds += hasMajority ? 1 : 0;
            if (!world.cluster().equals(judged)) {
                follow(world.cluster());
            }
            if (hasFaults && world.cluster().hasBegun()) {
                act(site.scheduler.random().nextInt(HOSTS) + 1);
            }
            IntStream.rangeClosed(1, HOSTS)
                    .filter(host -> !site.problems.containsKey(host))
                    .forEach(host -> lastHealthy[host] = seconds);
            var _ = site.scheduler.schedule(ofSeconds(1), this::eachSecond);
        }

        private void follow(SimulatedCluster cluster) {
            judged = cluster;
            before = null;
            drained.clear();
            cluster.addCommitListener(new ReplicaListener() {
                @Override
                public void onApplied(RegistryState state) {
                    if (cluster.equals(judged)) {
                        judge(state);
                    }
                }
            });
        }

        private void act(int host) {
            switch (site.scheduler.random().nextInt(14)) {
                case 0 -> start(world.anyOf(scopes(host)));
                case 1, 2, 3, 4 -> end(world.anyOf(scopes(host)));
                case 5, 6 -> setStatus(host, world.chance(70) ? InstanceStatus.DRAINING : InstanceStatus.UP);
                case 7 -> updateMetadata(host);
                case 8 ->
                    site.problems.compute(host, (same, problem) -> problem == null ? CheckProblem.http(503) : null);
                case 9, 10 -> disturbProcess(host);
                default -> {}
            }
        }

        private static List<MaintenanceScope> scopes(int host) {
            return List.of(
                    MaintenanceScope.newBuilder().setHost("127.0.1." + host).build(),
                    MaintenanceScope.newBuilder()
                            .setService(host == 1 ? "db" : "app")
                            .build(),
                    MaintenanceScope.newBuilder()
                            .setService("app")
                            .setId(String.valueOf(host))
                            .build());
        }

        private void start(MaintenanceScope scope) {
            site.scheduler.trace("OPERATOR", "starts maintenance of " + Scope.of(scope));
            var _ = stub().start(StartMaintenanceRequest.newBuilder()
                    .setScope(scope)
                    .setDurationMillis(world.chance(30) ? 10_000 : 0)
                    .build());
        }

        private void end(MaintenanceScope scope) {
            site.scheduler.trace("OPERATOR", "ends maintenance of " + Scope.of(scope));
            var _ = stub().end(
                            EndMaintenanceRequest.newBuilder().setScope(scope).build());
        }

        private MaintenanceGrpc.MaintenanceFutureStub stub() {
            ManagedChannel channel = world.network.connect(
                    tools, world.anyOf(world.cluster().nodes()).address());
            var _ = tools.schedule(ofSeconds(10), channel::shutdownNow);
            return MaintenanceGrpc.newFutureStub(channel);
        }

        private void updateMetadata(int host) {
            InstanceUpdate update = InstanceUpdate.none().metadata(Map.of("note", "at " + seconds));
            var _ = site.operator
                    .writeDirectAsync(Change.update(CheckedSite.key(host), update))
                    .thenRun(() -> reached.add("updated with a check"));
        }

        /** The expected revision keeps a late call from undoing a newer one. */
        private void setStatus(int host, InstanceStatus status) {
            InstanceRecord listed = find(site.state(), "app", host);
            if (listed == null) {
                return;
            }
            site.scheduler.trace("OPERATOR", "sets " + listed.key() + " to " + status);
            SimulatedCluster cluster = judged;
            Long attempt = -1L - seconds;
            drained.put(listed.id(), attempt);
            var _ = site.operator
                    .writeDirectAsync(new Change.Update(
                            InstanceKey.of("app", listed.id()),
                            InstanceUpdate.none().status(status),
                            listed.incarnation(),
                            listed.modifyRevision()))
                    .thenRun(() -> {
                        if (status == InstanceStatus.DRAINING && cluster.equals(judged) && !listed.isOverridden()) {
                            drained.replace(listed.id(), attempt, listed.incarnation());
                        }
                    });
        }

        private void startProcess(int host) {
            processes[host] = site.scheduler.newHost("process" + ++starts);
            List<String> endpoints = World.FIRST_SITE.stream()
                    .map(SimulatedCluster.Member::address)
                    .toList();
            var _ = SimulatedClients.connect(processes[host], world.network, endpoints, ofSeconds(3))
                    .announce(ServiceInstance.of("app", String.valueOf(host)).endpoint("http", "127.0.1." + host, 80));
        }

        private void disturbProcess(int host) {
            Host process = processes[host];
            if (!process.isRunning()) {
                return;
            }
            boolean kills = world.chance(25);
            (kills ? Fault.APPLICATION_KILLED : Fault.APPLICATION_PAUSED).note(site.scheduler, process);
            Duration time = site.scheduler.between(ofSeconds(1), ofSeconds(12));
            if (kills) {
                process.kill();
            } else {
                process.pause();
            }
            var _ = site.scheduler.schedule(time, kills ? () -> startProcess(host) : process::resume);
        }

        private void judge(RegistryState state) {
            for (int host = 1; host <= HOSTS; host++) {
                for (String service : List.of("app", "db")) {
                    InstanceRecord now = find(state, service, host);
                    if (now != null) {
                        judge(state, now, before == null ? now : find(before, service, host), host);
                    }
                }
            }
            before = state;
        }

        private void judge(RegistryState state, InstanceRecord now, InstanceRecord earlier, int host) {
            boolean covered = isCovered(state, now, host);
            require(!(covered && now.serving()), now, "is served in maintenance");
            require(covered == now.inMaintenance(), now, "is in maintenance without a record, or the reverse");
            note(covered && earlier == null, "registered in maintenance");
            note(!covered && earlier != null && earlier.inMaintenance(), "left maintenance");
            if (now.lease() != 0) {
                boolean drains = drained.getOrDefault(now.id(), 0L) == now.incarnation();
                require(!(drains && now.serving()), now, "is served although an operator has drained it");
                note(drains && earlier == null, "registered again while drained");
                return;
            }
            require(now.toInstance().containsMetadata(Check.METADATA_KEY), now, "has lost its check");
            boolean returns = now.serving() && !earlier.serving();
            require(
                    !returns || seconds - lastHealthy[host] <= MAX_AGE_SECONDS,
                    now,
                    "returns although its check fails");
        }

        private static boolean isCovered(RegistryState state, InstanceRecord instance, int host) {
            return Streams.stream(state.maintenance().after(Scope.LOWEST))
                    .filter(entry -> !entry.getEnded())
                    .map(MaintenanceEntry::getRecord)
                    .map(record -> record.getScope().getHost()
                            + record.getScope().getService()
                            + record.getScope().getId())
                    .anyMatch(scope -> Stream.of(
                                    "127.0.1." + host,
                                    instance.service().service(),
                                    instance.service().service() + host)
                            .anyMatch(scope::equals));
        }

        private static InstanceRecord find(RegistryState state, String service, int host) {
            return state.catalog().instance(new InstanceName(ServiceName.of("", service), String.valueOf(host)));
        }

        private void require(boolean holds, InstanceRecord instance, String fault) {
            if (!holds && violations.isEmpty()) {
                violations.add(
                        "at " + Duration.ofNanos(site.scheduler.nanoTime()).toSeconds() + " s, " + instance.key() + " "
                                + fault);
            }
        }

        private void note(boolean happened, String what) {
            reached.add(what, happened ? 1 : 0);
        }
    }
}
