// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Stamp;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.history.EventHistory;
import dev.muster.server.history.EventPeers;
import dev.muster.server.history.Retention;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.Endpoint;
import dev.muster.v1.FleetHost;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Lane;
import dev.muster.v1.ListFleetServicesRequest;
import dev.muster.v1.ListFleetServicesResponse;
import dev.muster.v1.ListHostsRequest;
import dev.muster.v1.ListLanesRequest;
import dev.muster.v1.ListLanesResponse;
import dev.muster.v1.ListLossesRequest;
import dev.muster.v1.LostInstance;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Result;
import dev.muster.v1.Strip;
import dev.muster.v1.SummarizeFleetRequest;
import dev.muster.v1.SummarizeFleetResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A node with a clock that the test moves. Its ring is so short that most events come from files. */
abstract class FleetFixture {
    /** A multiple of all steps. */
    static final long START = 20_000 * FleetHistory.DAY_MILLIS;

    static final long MINUTE = 60_000;

    long now = START;
    String identity = "";
    final MemoryBudget budget = new MemoryBudget(256 << 20, () -> 0);
    final FakeEventLoop eventLoop = new FakeEventLoop();
    final FakeEventLoop fleetLoop = new FakeEventLoop();
    final SingleReplica replica = SingleReplica.start(
            new Peer("node-1", "disk-1", "", ""),
            Genesis.newBuilder()
                    .setClusterId("test")
                    .setEpochId(1)
                    .setEpochOrdinal(1)
                    .setFeatureLevel(Limits.FEATURE_LEVEL)
                    .setSettings(Limits.defaultSettings().toBuilder()
                            .setMaxEvents(20)
                            .setMaxTombstones(2))
                    .build(),
            () -> now,
            Runnable::run);

    @TempDir
    Path folder;

    EventHistory history;
    Fleet fleet;

    @BeforeEach
    void start() {
        history = history(replica, "n1", EventHistory.Options.inMemory().peers());
        fleet = newFleet();
    }

    @AfterEach
    void nothingFailed() {
        assertThat(eventLoop.failures()).isEmpty();
        assertThat(fleetLoop.failures()).isEmpty();
    }

    EventHistory history(Replica source, String name, EventPeers peers) {
        return EventHistory.start(
                source,
                new EventHistory.Options(Optional.of(folder.resolve(name)), Retention.DEFAULT, peers, text -> {}),
                eventLoop);
    }

    Fleet newFleet() {
        return new Fleet(replica::state, history, fleetLoop, () -> now, budget);
    }

    <R> R read(Function<VisibleFleet, R> answer) {
        return finish(fleet.read(identity, 0, answer));
    }

    <R> R finish(CompletableFuture<R> result) {
        for (int i = 0; i < 100 && !result.isDone(); i++) {
            eventLoop.run();
            fleetLoop.run();
        }
        assertThat(result).isDone();
        return result.join();
    }

    SummarizeFleetResponse summary() {
        return read(view -> FleetSummary.answer(view, SummarizeFleetRequest.getDefaultInstance()));
    }

    ListFleetServicesResponse services(ListFleetServicesRequest.Builder request) {
        return read(view -> ServiceList.answer(view, request.build()));
    }

    List<LostInstance> losses(ListLossesRequest.Builder request) {
        return read(view -> LossList.answer(view, request.build())).getLossesList();
    }

    ListLanesResponse lanes(String service) {
        return read(view -> LaneList.answer(
                view, ListLanesRequest.newBuilder().setService(service).build()));
    }

    /** Moves the clock of the registry along, as a leader does. */
    void pass(long minutes) {
        for (long left = minutes; left > 0; left -= 60) {
            now += Math.min(left, 60) * MINUTE;
            run(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
        }
    }

    /** The name is [NAMESPACE/]SERVICE/ID. */
    static InstanceKey key(String name) {
        String[] parts = ("/" + name).split("/", -1);
        int id = parts.length - 1;
        return InstanceKey.newBuilder()
                .setNamespace(parts[id - 2])
                .setService(parts[id - 1])
                .setId(parts[id])
                .build();
    }

    static Instance.Builder instance(String name, String host) {
        return Instance.newBuilder()
                .setKey(key(name))
                .addEndpoints(Endpoint.newBuilder()
                        .setName("http")
                        .setProtocol("http")
                        .setHost(host)
                        .setPort(80));
    }

    void register(Instance.Builder instance, long lease) {
        run(Command.newBuilder()
                .setRegister(RegistrationEncoder.of(RegisterRequest.newBuilder()
                        .setInstance(instance)
                        .setLease(lease)
                        .build())));
    }

    void deregister(String name) {
        run(Command.newBuilder().setDeregister(DeregisterRequest.newBuilder().setKey(key(name))));
    }

    /** Registers instances under a new lease, and returns it. */
    long leased(String host, String... names) {
        long lease = Replicas.granted(replica, 10_000);
        Stream.of(names).forEach(name -> register(instance(name, host), lease));
        return lease;
    }

    void expire(long lease) {
        run(Command.newBuilder().setExpireLeases(ExpireLeases.newBuilder().addLeases(lease)));
    }

    Result acknowledge(String name, long revision) {
        return run(Command.newBuilder()
                .setStamp(Stamp.newBuilder().setPrincipal("alice").setIdentity(identity))
                .setAcknowledgeLosses(AcknowledgeLossesRequest.newBuilder()
                        .addLosses(key(name))
                        .setRevision(revision)));
    }

    void report(String name, String kind) {
        run(Command.newBuilder()
                .setSession(Replicas.opened(replica, 10_000))
                .setGeneration(1)
                .setSequence(1)
                .setAppendEvent(AppendEventRequest.newBuilder()
                        .setKey(key(name))
                        .setKind(kind)
                        .setText("web: exit 1 [2026-12-26T10:15:05.297Z web.5 97db919c#9]")));
    }

    List<FleetHost> hosts() {
        return read(view -> HostList.answer(view, ListHostsRequest.getDefaultInstance()))
                .getHostsList();
    }

    Strip strip(int seconds) {
        return services(ListFleetServicesRequest.newBuilder().addStripSeconds(seconds))
                .getServices(0)
                .getStrips(0);
    }

    static String text(Lane lane) {
        return lane.getSpansList().stream()
                .map(span -> "%d-%d %s %s@%s"
                        .formatted(
                                (span.getFromMillis() - START) / MINUTE,
                                (span.getToMillis() - START) / MINUTE,
                                span.getState().name().replace("LANE_STATE_", ""),
                                span.getVersion(),
                                span.getHost()))
                .collect(Collectors.joining(", "));
    }

    Result run(Command.Builder command) {
        return Replicas.done(replica, command);
    }
}
