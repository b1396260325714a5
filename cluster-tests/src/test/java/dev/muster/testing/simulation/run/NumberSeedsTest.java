// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.common.util.concurrent.Futures;
import dev.muster.client.Key;
import dev.muster.client.internal.GrpcClient;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.keyspace.Ceiling;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.Uint128;
import dev.muster.support.Scale;
import dev.muster.support.SeedRunner;
import dev.muster.testing.simulation.client.SimulatedClients;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.log.Backup;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.testing.simulation.node.SimulatedNode;
import dev.muster.v1.AdvanceKeyspaceRequest;
import dev.muster.v1.AllowNewKeyspacesRequest;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.RetireKeyspaceRequest;
import dev.muster.v1.UpdateKeyspaceRequest;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Real clients with reserves take numbers while an operator creates, changes and retires keyspaces, and restores backups in any
 * order. The operator keeps to the conditions of the guarantee, and to no others.
 */
final class NumberSeedsTest {

    private final Multiset<String> reached = ConcurrentHashMultiset.create();
    private final SeedRunner seeds = Simulations.of(scheduler -> new Course(scheduler).run());

    @Test
    void noNumberIsIssuedTwice() {
        seeds.run(10);
    }

    @Test
    @Tag("integration")
    @Timeout(value = 12, unit = TimeUnit.HOURS)
    void manySeedsPass() {
        seeds.run(
                Scale.of(50, 200),
                reached,
                List.of(
                        "number without a cluster",
                        "number after a restore",
                        "older backup",
                        "same backup again",
                        "young keyspace",
                        "resumed",
                        "advanced",
                        "raised",
                        "retired",
                        "allowed new"));
    }

    private record Saved(Backup backup, RegistryState state) {}

    private final class Course {
        private static final int RESTORES = 3;
        private static final Duration CLOCK_ERROR = ofMillis(Ceiling.CLOCK_MARGIN_MILLIS / 2);

        private final Scheduler scheduler;
        private final World world;
        private final Host tools;
        private final List<String> names = new ArrayList<>();
        private final List<Saved> backups = new ArrayList<>();
        private final Map<String, RangeSet<Long>> used = new HashMap<>();

        /** The highest marks of all former clusters, which a careful operator estimates. */
        private final Map<String, Uint128> marks = new HashMap<>();

        private Saved lastRestored;
        private boolean mayKnowNames;

        Course(Scheduler scheduler) {
            this.scheduler = scheduler;
            this.world = new World(scheduler, Limits.FEATURE_LEVEL);
            this.tools = scheduler.newHost("tools");
        }

        void run() {
            startCluster();
            createNew();
            save();
            startClient("client1");
            for (int restores = 0; restores <= RESTORES; restores++) {
                for (int step = 0; step < 6; step++) {
                    world.pass(Duration.ZERO, ofMillis(2_400));
                    act(world.anyOf(names));
                }
                names.forEach(this::takeAll);
                if (restores < RESTORES) {
                    restore();
                }
                if (restores == 1) {
                    startClient("client2");
                }
            }
        }

        private void act(String name) {
            Keyspace keyspace = state().keyspaces().get(name);
            switch (scheduler.random().nextInt(16)) {
                case 0, 1, 2, 3 -> save();
                case 4, 5 -> createNew();
                case 6, 7, 8, 9 -> {
                    if (keyspace == null && mayKnowNames) {
                        note("young keyspace");
                        create(name);
                    }
                }
                case 10 -> takeAll(name);
                case 11 ->
                    call(stub -> stub.allowNew(AllowNewKeyspacesRequest.getDefaultInstance()))
                            .ifPresent(done -> {
                                note("allowed new");
                                mayKnowNames = false;
                            });
                case 12 ->
                    call(stub -> stub.retire(RetireKeyspaceRequest.newBuilder()
                                    .setKeyspace(name)
                                    .build()))
                            .ifPresent(done -> note("retired"));
                default -> {
                    if (keyspace != null) {
                        lift(name, keyspace);
                    }
                }
            }
        }

        /** These changes ask for a new backup, so the operator gives up the earlier ones that have the keyspace. */
        private void lift(String name, Keyspace keyspace) {
            Uint128 safe = keyspace.highWaterMark().max(marks.getOrDefault(name, Uint128.of(0)));
            if (keyspace.recover(state().epochId()) == null) {
                call(stub -> stub.resume(ResumeKeyspaceRequest.newBuilder()
                                .setKeyspace(name)
                                .setFrom(safe.toProto())
                                .build()))
                        .ifPresent(done -> note("resumed"));
            } else if (world.chance(60)) {
                return;
            } else if (world.chance(50)) {
                call(stub -> stub.advance(AdvanceKeyspaceRequest.newBuilder()
                                .setKeyspace(name)
                                .setTo(safe.plus(scheduler.random().nextInt(9_000))
                                        .toProto())
                                .build()))
                        .ifPresent(done -> note("advanced"));
            } else {
                call(stub -> stub.update(UpdateKeyspaceRequest.newBuilder()
                                .setKeyspace(name)
                                .setRate(keyspace.spec().rate() + 50)
                                .setBurst(500)
                                .build()))
                        .ifPresent(done -> note("raised"));
            }
            backups.removeIf(saved -> saved.state().keyspaces().get(name) != null);
            save();
        }

        private void createNew() {
            String name = "k" + names.size();
            names.add(name);
            create(name);
        }

        private void create(String name) {
            CreateKeyspaceRequest.Builder request =
                    CreateKeyspaceRequest.newBuilder().setName(name);
            if (world.chance(85)) {
                request.setRate(scheduler.random().nextInt(20, 200))
                        .setBurst(scheduler.random().nextInt(1, 2_000));
            }
            scheduler.trace("OPERATOR", "creates " + name + " with the rate " + request.getRate());
            assertThat(call(stub -> stub.create(request.build()))).isPresent();
        }

        /** Takes all numbers up to the ceiling, because unused numbers would hide a safe point that is too low. */
        private void takeAll(String name) {
            Keyspace keyspace = state().keyspaces().get(name);
            long now = world.cluster().leader().orElseThrow().host().epochMillis();
            int size = keyspace == null ? 0 : (int) Math.min(20_000, keyspace.available(now));
            if (size > 0) {
                call(stub -> stub.nextKeySet(NextKeySetRequest.newBuilder()
                                .setKeyspace(name)
                                .setSize(size)
                                .build()))
                        .ifPresent(set -> {
                            use("a batch", name, set.getKeys().getFirst().getLow(), size);
                            reached.add("number after a restore", lastRestored == null ? 0 : 1);
                        });
            }
        }

        private void startClient(String client) {
            Host host = scheduler.newHost(client);
            takeNumbers(
                    host,
                    SimulatedClients.connect(
                            host,
                            world.network,
                            World.FIRST_SITE.stream()
                                    .map(SimulatedCluster.Member::address)
                                    .toList()));
        }

        private void takeNumbers(Host host, GrpcClient client) {
            String name = world.anyOf(names);
            Key number = client.keyspace(name).tryNext();
            if (number != null) {
                use(host.name(), name, number.toLong(), 1);
                reached.add("number without a cluster", world.cluster().leader().isEmpty() ? 1 : 0);
            }
            var _ = host.schedule(scheduler.between(Duration.ZERO, ofSeconds(1)), () -> takeNumbers(host, client));
        }

        private void use(String user, String name, long first, int size) {
            Range<Long> numbers = Range.closedOpen(first, first + size);
            scheduler.trace("NUMBERS", user + " has " + numbers + " of " + name);
            RangeSet<Long> earlier = used.computeIfAbsent(name, same -> TreeRangeSet.create());
            if (earlier.intersects(numbers)) {
                throw new AssertionError(name + " has issued twice: " + earlier.subRangeSet(numbers));
            }
            earlier.add(numbers);
        }

        private void save() {
            backups.add(new Saved(world.cluster().backup(), state()));
        }

        private void restore() {
            world.cluster().checkStateHashes();
            world.cluster().kill();
            world.pass(Duration.ZERO, ofSeconds(2));
            for (String name : names) {
                Keyspace keyspace = state().keyspaces().get(name);
                if (keyspace != null) {
                    marks.merge(name, keyspace.highWaterMark(), Uint128::max);
                }
            }
            Saved saved = world.anyOf(backups);
            note(
                    saved.equals(lastRestored)
                            ? "same backup again"
                            : backups.indexOf(saved) < backups.size() - 1 ? "older backup" : "newest backup");
            lastRestored = saved;
            mayKnowNames = true;
            world.putInCharge(SimulatedCluster.restore(scheduler, world.network, World.FIRST_SITE, saved.backup()));
            startCluster();
        }

        private void startCluster() {
            for (SimulatedNode node : world.cluster().nodes()) {
                node.host().setWallClockError(world.anyOf(List.of(CLOCK_ERROR.negated(), Duration.ZERO, CLOCK_ERROR)));
            }
            world.awaitReady();
        }

        /** Waits for the answer. Empty for a refusal. */
        private <R> Optional<R> call(Function<KeyspacesGrpc.KeyspacesFutureStub, Future<R>> request) {
            ManagedChannel channel = world.network.connect(
                    tools, world.anyOf(world.cluster().nodes()).address());
            Future<R> answer = request.apply(KeyspacesGrpc.newFutureStub(channel));
            for (int waits = 0; waits < 1_000 && !answer.isDone(); waits++) {
                scheduler.runFor(ofMillis(10));
            }
            try {
                return Optional.of(Futures.getDone(answer));
            } catch (ExecutionException refusal) {
                scheduler.trace("OPERATOR", refusal.getMessage());
                return Optional.empty();
            } finally {
                channel.shutdownNow();
            }
        }

        private RegistryState state() {
            return world.cluster().committedState();
        }

        private void note(String what) {
            scheduler.trace("OPERATOR", what);
            reached.add(what);
        }
    }
}
