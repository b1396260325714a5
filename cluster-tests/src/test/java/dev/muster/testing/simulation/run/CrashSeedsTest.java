// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static dev.muster.v1.Suspicion.SUSPICION_CLEARED;
import static dev.muster.v1.Suspicion.SUSPICION_LIFTED;
import static dev.muster.v1.Suspicion.SUSPICION_RAISED;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.support.Scale;
import dev.muster.support.SeedRunner;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.run.CrashingService.Member;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.MaintenanceGrpc;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.StartMaintenanceRequest;
import dev.muster.v1.Status;
import dev.muster.v1.Suspicion;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Processes crash and lose connections during maintenance, drains, checks and the faults of nodes. Each committed state is judged. */
final class CrashSeedsTest {
    private final Set<Suspicion> reached = ConcurrentHashMap.newKeySet();
    private final SeedRunner seeds = Simulations.of(scheduler -> new Course(scheduler).run());

    @Tag("integration")
    @Test
    void seedsPass() {
        seeds.run(6);
    }

    @Test
    @Tag("integration")
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void manySeedsPass() {
        seeds.run(Scale.of(30, 100), reached, List.of(SUSPICION_RAISED, SUSPICION_CLEARED, SUSPICION_LIFTED));
    }

    private final class Course {
        private static final int PROCESSES = 5;

        /** This process only ever falls silent. */
        private static final int SILENT = 1;

        /** This instance of the service has no process, but a check. */
        private static final int CHECKED = PROCESSES + 1;

        private final CheckedSite site;
        private final World world;
        private final CrashingService service;
        private final Map<Integer, Member> members = new TreeMap<>();
        private final List<Member> lockHolders = new ArrayList<>();
        private final Set<String> violations = new LinkedHashSet<>();
        private final Host tools;
        private boolean disturbs;

        Course(Scheduler scheduler) {
            this.site = new CheckedSite(scheduler);
            this.world = site.world;
            this.service = new CrashingService(site, ofSeconds(10));
            this.tools = scheduler.newHost("tools");
        }

        void run() {
            IntStream.rangeClosed(1, PROCESSES).forEach(this::start);
            site.write(Change.register(ServiceInstance.of("app", String.valueOf(CHECKED))
                    .endpoint("http", "127.0.1." + CHECKED, CHECKED)
                    .metadata(Check.METADATA_KEY, "{\"http\":\"http\",\"every\":\"2s\"}")));
            site.startChecker("c1");
            world.cluster().addCommitListener(new ReplicaListener() {
                @Override
                public void onApplied(RegistryState state) {
                    judge(state.catalog().service(CrashingService.NAME));
                }
            });
            disturbRegularly();
            NodeFaults faults = new NodeFaults(world);
            for (int round = 0; round < 3; round++) {
                disturbs = true;
                world.pass(ofSeconds(5), ofSeconds(20));
                world.anyOf(world.chance(80) ? faults.ofMinority() : faults.ofMajority())
                        .run();
                world.awaitReady();
                disturbs = false;
                site.scheduler.runFor(ofSeconds(30));
                assertThat(violations).isEmpty();
                members.values().forEach(this::assertOwnStatus);
            }
            assertThat(service.events)
                    .extracting(Event::getType)
                    .doesNotContain(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED);
            if (!site.scheduler.counts().containsKey(Fault.NODE_CONNECTIONS_RESET.title())) {
                assertThat(service.ids(SUSPICION_RAISED))
                        .as("suspected without evidence")
                        .doesNotContain(String.valueOf(SILENT));
            }
            service.events.forEach(event -> reached.add(event.getSuspicion()));
        }

        private void assertOwnStatus(Member member) {
            InstanceRecord instance = service.instance(member);
            assertThat(instance.status())
                    .as("the status of %s, whose client is connected", instance.key())
                    .isEqualTo(
                            instance.isOverridden() || instance.inMaintenance()
                                    ? Status.STATUS_DRAINING
                                    : Status.STATUS_UP);
        }

        private void judge(ServiceEntry app) {
            long hidden =
                    app.instances().stream().filter(InstanceRecord::isSuspected).count();
            if (hidden > app.serving()) {
                violations.add("more than half are hidden: " + hidden + ", and " + app.serving() + " serve");
            }
            for (Member holder : lockHolders) {
                if (holder.lock().join().isHeld() && !service.hasLock(holder)) {
                    violations.add("the lock of " + holder.host().name() + " has ended early");
                }
            }
        }

        private void start(int number) {
            Member member = service.start(number, world.cluster().nodes(), true);
            members.put(number, member);
            site.problems.remove(number);
            var _ = member.lock().thenRun(() -> lockHolders.add(member));
        }

        private void disturbRegularly() {
            Member member = members.get(site.scheduler.random().nextInt(PROCESSES) + 1);
            if (disturbs && member.host().isRunning()) {
                disturb(member, site.scheduler.between(Duration.ZERO, ofSeconds(world.chance(60) ? 2 : 12)));
            }
            after(site.scheduler.between(ofMillis(50), ofSeconds(2)), this::disturbRegularly);
        }

        private void disturb(Member member, Duration time) {
            switch (site.scheduler.random().nextInt(member.number() == SILENT ? 5 : 10)) {
                case 0 -> {
                    Fault.APPLICATION_PAUSED.note(site.scheduler, member.host());
                    member.host().pause();
                    after(time, member.host()::resume);
                }
                case 1 -> after(time, world.network.isolate(member.host().name())::repair);
                case 2 -> {
                    setStatus(member, InstanceStatus.DRAINING);
                    after(time, () -> setStatus(member, InstanceStatus.UP));
                }
                case 3 -> maintain(member, time.plusSeconds(1));
                case 4 ->
                    site.problems.compute(CHECKED, (same, problem) -> problem == null ? CheckProblem.http(503) : null);
                case 5 -> {
                    Fault.APPLICATION_KILLED.note(site.scheduler, member.host());
                    member.host().kill();
                    site.problems.put(member.number(), CheckProblem.REFUSED);
                    after(time, () -> start(member.number()));
                }
                case 6 ->
                    members.values().stream()
                            .filter(each -> each.number() != SILENT)
                            .forEach(each -> service.disconnect(each, time));
                default -> service.disconnect(member, time);
            }
        }

        private void setStatus(Member member, InstanceStatus status) {
            var _ = site.operator.writeDirectAsync(Change.update(
                    InstanceKey.of("app", String.valueOf(member.number())),
                    InstanceUpdate.none().status(status)));
        }

        private void maintain(Member member, Duration time) {
            ManagedChannel channel = world.network.connect(
                    tools, world.anyOf(world.cluster().nodes()).address());
            after(ofSeconds(10), channel::shutdownNow);
            var _ = MaintenanceGrpc.newFutureStub(channel)
                    .start(StartMaintenanceRequest.newBuilder()
                            .setScope(MaintenanceScope.newBuilder().setHost("127.0.1." + member.number()))
                            .setDurationMillis(time.toMillis())
                            .build());
        }

        private void after(Duration time, Runnable action) {
            var _ = tools.schedule(time, action);
        }
    }
}
