// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.config.check.ServicePatterns;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.host.probe.ProbeOutcome;
import dev.muster.sync.checker.Checker;
import dev.muster.sync.checker.CheckerOptions;
import dev.muster.sync.probe.AllowList;
import dev.muster.sync.probe.ProbeQueue;
import dev.muster.sync.probe.ProbeTarget;
import dev.muster.sync.probe.Transport;
import dev.muster.testing.simulation.client.SimulatedClients;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Real checkers in a simulated world, with targets that exist only in memory. Target N is the instance db/N. Not thread-safe. */
final class CheckedSite implements AutoCloseable {
    final Scheduler scheduler;
    final World world;
    final MusterClient operator;
    /** Targets that are not in here are healthy. */
    final Map<Integer, CheckProblem> problems = new HashMap<>();
    /** The checkers that reach no target. */
    final Set<String> blind = new HashSet<>();
    /** The checkers whose own firewall refuses each connection. */
    final Set<String> walledIn = new HashSet<>();
    /** The checkers that cannot open sockets. */
    final Set<String> exhausted = new HashSet<>();

    final List<String> log = new ArrayList<>();
    /** How many probes each checker has begun. */
    final Multiset<String> probes = HashMultiset.create();

    CheckedSite(long seed) {
        this(new Scheduler(seed));
    }

    CheckedSite(Scheduler scheduler) {
        this.scheduler = scheduler;
        LogCapture.begin(scheduler);
        world = new World(scheduler, Limits.FEATURE_LEVEL);
        world.awaitReady();
        var _ = world.network.isolate("gone:7700");
        operator = connect(scheduler.newHost("operator"));
    }

    private MusterClient connect(Host host) {
        List<String> endpoints = new ArrayList<>(List.of("gone:7700"));
        World.FIRST_SITE.forEach(member -> endpoints.add(member.address()));
        Collections.rotate(endpoints, scheduler.random().nextInt(endpoints.size()));
        return SimulatedClients.connect(host, world.network, endpoints);
    }

    Host startChecker(String name) {
        Host host = scheduler.newHost(name);
        CheckerOptions options = new CheckerOptions(
                name, name, "default", ServicePatterns.ALL, AllowList.parse(List.of("127.0.0.0/8:*")));
        Checker checker = new Checker(
                connect(host),
                options,
                new Checker.Platform(host, host::nanoTime, new Targets(host), this::services, line -> {
                    log.add(line);
                    scheduler.trace(name, line);
                }));
        tickRegularly(host, checker);
        return host;
    }

    private static void tickRegularly(Host host, Checker checker) {
        var _ = host.schedule(Duration.ofMillis(ProbeQueue.TICK_MILLIS), () -> {
            checker.tick();
            tickRegularly(host, checker);
        });
    }

    /** The listing of the client blocks, so this one takes its place. It sometimes misses all services. */
    private CompletableFuture<List<ServiceSummary>> services() {
        if (world.cluster().leader().isEmpty() || !world.cluster().hasBegun()) {
            return CompletableFuture.failedFuture(new MusterException(
                    MusterException.Reason.UNAVAILABLE, MusterException.Fate.NOT_APPLIED, "no leader"));
        }
        return CompletableFuture.completedFuture(
                world.chance(5)
                        ? List.of()
                        : Streams.stream(state().catalog().services())
                                .map(each -> new ServiceSummary(
                                        each.namespace(),
                                        each.service(),
                                        each.size(),
                                        each.serving(),
                                        0,
                                        each.revision()))
                                .toList());
    }

    static InstanceKey key(int target) {
        return InstanceKey.of("db", String.valueOf(target));
    }

    /** Describes a target on one of 200 hosts. {@code settings} are further keys of its check, each after a comma. */
    static ServiceInstance instance(int target, String settings) {
        return ServiceInstance.of(key(target))
                .endpoint("http", "127.0.1." + target % 200, target)
                .status(InstanceStatus.STARTING)
                .metadata(Check.METADATA_KEY, ("{'http':'http'" + settings + "}").replace('\'', '"'));
    }

    void write(Change change) {
        finish(operator.writeDirectAsync(change));
    }

    void finish(CompletableFuture<?> call) {
        assertThat(scheduler.runUntil(call::isDone, ofMinutes(1))).isTrue();
        call.join();
    }

    RegistryState state() {
        return world.cluster().committedState();
    }

    static InstanceRecord find(RegistryState state, int target) {
        return state.catalog().instance(new InstanceName(ServiceName.of("", "db"), String.valueOf(target)));
    }

    /** Returns the status and the result. */
    String listed(int target) {
        InstanceRecord found = find(state(), target);
        return found == null
                ? "removed"
                : found.status().name().replace("STATUS_", "").toLowerCase(Locale.ROOT)
                        + CheckResult.in(found.toInstance().getMetadataMap())
                                .map(result -> ": " + result.text())
                                .orElse("");
    }

    @Override
    public void close() {
        LogCapture.end();
    }

    private final class Targets implements Transport {
        private final Host host;

        Targets(Host host) {
            this.host = host;
        }

        @Override
        public void resolve(String name, Consumer<List<InetAddress>> receiver) {
            receiver.accept(List.of());
        }

        private CheckProblem problemOf(int target) {
            if (blind.contains(host.name())) {
                return CheckProblem.TIMEOUT;
            }
            return walledIn.contains(host.name()) ? CheckProblem.REFUSED : problems.get(target);
        }

        @Override
        public Runnable start(ProbeTarget target, InetSocketAddress address, Consumer<ProbeOutcome> receiver) {
            probes.add(host.name());
            CheckProblem problem = problemOf(address.getPort());
            AtomicBoolean hasEnded = new AtomicBoolean();
            Consumer<ProbeOutcome> end = outcome -> {
                if (!hasEnded.getAndSet(true)) {
                    receiver.accept(outcome);
                }
            };
            if (exhausted.contains(host.name())) {
                end.accept(new ProbeOutcome.Unknown("too many open files"));
            } else if (!CheckProblem.TIMEOUT.equals(problem)) {
                var _ = host.schedule(
                        scheduler.between(Duration.ofMillis(1), Duration.ofMillis(400)),
                        () -> end.accept(problem == null ? ProbeOutcome.PASSED : new ProbeOutcome.Failed(problem)));
            }
            return () -> end.accept(new ProbeOutcome.Failed(CheckProblem.TIMEOUT));
        }
    }
}
