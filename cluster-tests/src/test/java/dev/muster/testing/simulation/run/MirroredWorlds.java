// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSummary;
import dev.muster.client.internal.lock.HeldLock;
import dev.muster.config.check.ServicePatterns;
import dev.muster.config.site.SiteReport;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.kubernetes.KubernetesApi;
import dev.muster.sync.kubernetes.SitePodFollower;
import dev.muster.sync.kubernetes.SliceBudget;
import dev.muster.sync.mirror.Mirror;
import dev.muster.sync.sites.FailoverRule;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import dev.muster.testing.simulation.client.SimulatedClients;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.network.SimulatedNetwork.Cut;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Three simulated sites of three nodes, with real mirrors. The name of each machine begins with that of its site. Not thread-safe. */
final class MirroredWorlds implements AutoCloseable {
    static final Duration STALE = ofMinutes(2);

    final Scheduler scheduler;
    final SimulatedNetwork network;
    final List<Place> places;

    MirroredWorlds(long seed) {
        this(new Scheduler(seed));
    }

    MirroredWorlds(Scheduler scheduler) {
        this.scheduler = scheduler;
        LogCapture.begin(scheduler);
        network = new SimulatedNetwork(scheduler);
        var _ = network.isolate("gone:7700");
        places = Stream.of("home", "east", "west").map(name -> new Place(name)).toList();
    }

    Cut cut(Place one, Place other) {
        scheduler.trace("FAULT", "no link between " + one.name + " and " + other.name);
        return network.cut((from, to) -> (from.startsWith(one.name) && to.startsWith(other.name))
                || (from.startsWith(other.name) && to.startsWith(one.name)));
    }

    static ServiceInstance instance(String service, String id) {
        return ServiceInstance.of(service, id).endpoint("http", "127.0.0.1", 80);
    }

    static List<String> ids(RegistryState state, String service) {
        return records(state, service).stream().map(InstanceRecord::id).toList();
    }

    /** Takes a service with its namespace. */
    static List<InstanceRecord> records(RegistryState state, String service) {
        String[] name = service.split("/", -1);
        ServiceEntry entry = state.catalog().service(new ServiceName(name[0], name[1]));
        return entry == null ? List.of() : entry.instances();
    }

    List<Long> revisions() {
        return places.stream().map(place -> place.state().revision()).toList();
    }

    @Override
    public void close() {
        LogCapture.end();
    }

    /** One site. Its mirrors copy the other two, in the order of {@link #places}. */
    final class Place {
        final String name;
        final World world;
        final Disasters disasters;
        final MusterClient operator;

        /** For mirrors that start from now on. */
        ServicePatterns selected = ServicePatterns.ALL;

        List<FailoverRule> rules = List.of(rule("orders", 1), rule("pay", 3), rule("search", FailoverRule.ALWAYS));

        /** Further sites of these mirrors. */
        final Map<Site, KubernetesApi> kubernetes = new LinkedHashMap<>();

        long podBytes = 64 << 20;

        /** Lets listings of this site fail, while its views work. */
        boolean failsListings;

        private int processes;

        private Place(String name) {
            this.name = name;
            this.world =
                    new World(scheduler, network, World.site(name), Limits.FEATURE_LEVEL, Limits.defaultSettings());
            this.disasters = new Disasters(world);
            world.awaitReady();
            this.operator =
                    SimulatedClients.connect(newHost(), network, endpoints().subList(1, 4));
        }

        private static FailoverRule rule(String service, int below) {
            return new FailoverRule(ServicePatterns.parse(List.of(service), "default"), below);
        }

        private Host newHost() {
            return scheduler.newHost(name + "-process" + ++processes);
        }

        private List<String> endpoints() {
            return List.of("gone:7700", name + "1:7700", name + "2:7700", name + "3:7700");
        }

        List<Place> others() {
            return places.stream().filter(place -> !place.equals(this)).toList();
        }

        Host startMirror() {
            return startMirror(line -> {});
        }

        Host startMirror(Consumer<String> log) {
            Host host = newHost();
            SliceBudget budget = new SliceBudget(podBytes);
            Map<Site, Mirror.Connection> sources = new LinkedHashMap<>();
            for (Place other : others()) {
                sources.put(
                        new Site(
                                other.name,
                                other.endpoints(),
                                Optional.empty(),
                                Optional.empty(),
                                selected,
                                Optional.empty()),
                        other.connect(host));
            }
            Mirror.Platform platform = new Mirror.Platform(
                    host.name(),
                    host::nanoTime,
                    () -> Instant.ofEpochMilli(host.epochMillis()),
                    lock -> {
                        var _ = ((HeldLock) lock).closeAsync();
                    },
                    log.andThen(line -> scheduler.trace(host.name(), line)));
            MirrorSettings sites = new MirrorSettings(
                    Stream.concat(sources.keySet().stream(), kubernetes.keySet().stream())
                            .toList(),
                    STALE,
                    ofSeconds(30),
                    rules);
            tickRegularly(
                    host,
                    new Mirror(
                            sites,
                            connect(host),
                            sources::get,
                            site -> new SitePodFollower(site, kubernetes.get(site), budget),
                            platform));
            return host;
        }

        private static void tickRegularly(Host host, Mirror mirror) {
            var _ = host.schedule(ofMillis(Mirror.TICK_MILLIS), () -> {
                mirror.tick();
                tickRegularly(host, mirror);
            });
        }

        private Mirror.Connection connect(Host from) {
            return new Mirror.Connection(
                    SimulatedClients.connect(from, network, endpoints(), STALE), () -> services(from));
        }

        /** The listing of the client blocks, so this one takes its place. */
        private CompletableFuture<List<ServiceSummary>> services(Host from) {
            if (failsListings
                    || !world.cluster().hasBegun()
                    || world.cluster().nodes().stream()
                            .noneMatch(node -> node.isReady() && network.reaches(from.name(), node.name()))) {
                return CompletableFuture.failedFuture(new MusterException(
                        MusterException.Reason.UNAVAILABLE, MusterException.Fate.NOT_APPLIED, "no answer"));
            }
            return CompletableFuture.completedFuture(Streams.stream(
                            state().catalog().services())
                    .filter(each -> each.size() > 0)
                    .map(each -> new ServiceSummary(
                            each.namespace(), each.service(), each.size(), each.serving(), held(each), each.revision()))
                    .toList());
        }

        private int held(ServiceEntry service) {
            return (int) service.instances().stream()
                    .map(instance -> state().leases().get(instance.lease()))
                    .filter(Objects::nonNull)
                    .filter(Lease::held)
                    .count();
        }

        /** Starts a process that keeps instances registered, with a lease of 10 s. */
        Host startProgram(String service, String... ids) {
            Host host = newHost();
            MusterClient client =
                    SimulatedClients.connect(host, network, endpoints().subList(1, 4));
            Stream.of(ids).forEach(id -> finish(client.registerAsync(instance(service, id))));
            return host;
        }

        void add(String service, String... ids) {
            Stream.of(ids).forEach(id -> write(Change.register(instance(service, id))));
        }

        void write(Change change) {
            finish(operator.writeDirectAsync(change));
        }

        private void finish(CompletableFuture<?> call) {
            assertThat(scheduler.runUntil(call::isDone, ofMinutes(1))).isTrue();
            call.join();
        }

        RegistryState state() {
            return world.cluster().committedState();
        }

        SiteReport report(Place of) {
            return report(of.name);
        }

        SiteReport report(String site) {
            InstanceRecord listed =
                    state().catalog().instance(new InstanceName(new ServiceName("muster", "mirror"), site));
            return SiteReport.of(site, listed.serving(), listed.toInstance().getMetadataMap());
        }
    }
}
