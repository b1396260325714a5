// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.support.Scale;
import dev.muster.support.SeedRunner;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.node.SimulatedNode;
import dev.muster.testing.simulation.run.TimedClient.Kind;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How long clients wait after one fault, in virtual time. The seeds are fixed. */
final class RoutingTimesTest {
    private static final Duration AFTER_ELECTION = Duration.ofMillis(300);
    private static final Duration LONGEST_WRITE = Duration.ofSeconds(3);
    private static final int CLIENTS_OF_A_KIND = 4;

    enum Case {
        LEADER_GONE,
        LEADER_FROZEN,
        LEADER_KILLED,
        LEADER_CUT_OFF,
        LEADER_PORT_BLOCKED,
        TRANSFER,
        FOLLOWER_GONE,
        FOLLOWER_CUT_OFF,
        FOLLOWER_CANNOT_FORWARD,
        CONNECTIONS_DEAD
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER_GONE", "LEADER_FROZEN"})
    void writersFollowANewLeaderAtOnceAndKeepAHealthyHome(Case fault) {
        forSeeds(false, fleet -> {
            Map<TimedClient, List<String>> homes = new HashMap<>();
            fleet.of(Kind.WRITER, Kind.IDLE).forEach(client -> homes.put(client, fleet.connections(client)));
            homes.values().removeIf(home -> home.contains(fleet.leader.address()));
            fleet.inject(fault);
            assertThat(fleet.scheduler.runUntil(fleet::hasNewLeader, LONGEST_WRITE))
                    .isTrue();
            fleet.clients.forEach(TimedClient::startCounting);
            long revision = fleet.world.cluster().committedState().revision();

            fleet.scheduler.runFor(Duration.ofSeconds(1));
            assertThat(fleet.of(Kind.WRITER, Kind.BUSY)).allMatch(client -> client.viewRevision() > revision);
            fleet.assertServedWithin(AFTER_ELECTION, fault + " after the election");
            homes.forEach(
                    (client, home) -> assertThat(fleet.connections(client)).isEqualTo(home));
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void writesGoOn(Case fault) {
        forSeeds(false, fleet -> {
            fleet.inject(fault);
            fleet.assertServedWithin(LONGEST_WRITE, fault.name());
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void writesGoOnBehindALoadBalancer(Case fault) {
        forSeeds(true, fleet -> {
            fleet.inject(fault);
            fleet.assertServedWithin(LONGEST_WRITE, fault + " behind a balancer");
        });
    }

    /** Some clients send no probes to find the successor. */
    @Test
    void followersEndStreamsWhenTheyKnowTheSuccessor() {
        forSeeds(false, fleet -> {
            List<Status> ends = new ArrayList<>();
            ClientCall<ClientFrame, ServerFrame> stream = fleet.world
                    .network
                    .connect(fleet.scheduler.newHost("plain"), fleet.follower.address())
                    .newCall(SessionsGrpc.getOpenMethod(), CallOptions.DEFAULT);
            stream.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ends.add(status);
                        }
                    },
                    new Metadata());
            fleet.inject(Case.LEADER_FROZEN);
            assertThat(fleet.scheduler.runUntil(fleet::hasNewLeader, LONGEST_WRITE))
                    .isTrue();
            fleet.scheduler.runFor(Duration.ofMillis(20));
            assertThat(ends).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
        });
    }

    private static void forSeeds(boolean balanced, Consumer<Fleet> test) {
        Consumer<Scheduler> course = scheduler -> test.accept(new Fleet(scheduler, balanced));
        SeedRunner.fixed("routing.seed", seed -> Simulations.run(seed, course)).run(Scale.of(1, 3));
    }

    private static final class Fleet {
        private final Scheduler scheduler;
        private final World world;
        private final List<TimedClient> clients = new ArrayList<>();
        private final SimulatedNode leader;
        private final SimulatedNode follower;
        private final List<Long> leases;

        Fleet(Scheduler scheduler, boolean balanced) {
            this.scheduler = scheduler;
            world = new World(scheduler, Limits.FEATURE_LEVEL);
            world.awaitReady();
            Balancer.start(world);
            List<SimulatedNode> nodes = world.cluster().nodes();
            List<String> endpoints = balanced
                    ? List.of(Balancer.ADDRESS)
                    : nodes.stream().map(SimulatedNode::address).toList();
            for (Kind kind : Kind.values()) {
                for (int i = 0; i < CLIENTS_OF_A_KIND; i++) {
                    clients.add(new TimedClient(world, kind, kind.name().toLowerCase(Locale.ROOT) + i, endpoints));
                }
            }
            world.pass(Duration.ofSeconds(4), Duration.ofSeconds(6));
            leader = world.cluster().leader().orElseThrow();
            follower = nodes.get((nodes.indexOf(leader) + 1) % nodes.size());
            leases = registrations();
        }

        void inject(Case fault) {
            switch (fault) {
                case LEADER_GONE -> world.silence(leader);
                case LEADER_FROZEN -> leader.host().pause();
                case LEADER_KILLED -> leader.kill();
                case LEADER_CUT_OFF -> cutOff(leader);
                case LEADER_PORT_BLOCKED ->
                    world.network.blockPort(leader.address(), from -> !from.equals(leader.name()));
                case TRANSFER -> world.cluster().transferLeadership();
                case FOLLOWER_GONE -> world.silence(follower);
                case FOLLOWER_CUT_OFF -> cutOff(follower);
                case FOLLOWER_CANNOT_FORWARD -> world.network.blockPort(leader.address(), follower.name()::equals);
                case CONNECTIONS_DEAD -> clients.forEach(client -> world.network.silenceConnection(client.name));
            }
        }

        private void cutOff(SimulatedNode node) {
            List<String> nodes =
                    world.cluster().nodes().stream().map(SimulatedNode::name).toList();
            world.network.cut((from, to) ->
                    nodes.contains(from) && nodes.contains(to) && (from.equals(node.name()) || to.equals(node.name())));
        }

        boolean hasNewLeader() {
            return !world.cluster().leader().orElse(leader).equals(leader);
        }

        List<TimedClient> of(Kind... kinds) {
            return clients.stream()
                    .filter(client -> List.of(kinds).contains(client.kind))
                    .toList();
        }

        /** The former leader does not learn that its connections have ended. */
        List<String> connections(TimedClient client) {
            return world.network.usedAddresses(client.name).stream()
                    .filter(node -> !hasNewLeader() || !node.equals(leader.address()))
                    .toList();
        }

        private List<Long> registrations() {
            return of(Kind.IDLE, Kind.WRITER, Kind.BUSY).stream()
                    .map(client -> world.cluster()
                            .committedState()
                            .catalog()
                            .service("default", client.name)
                            .instances()
                            .iterator()
                            .next()
                            .incarnation())
                    .toList();
        }

        void assertServedWithin(Duration limit, String title) {
            scheduler.runFor(Duration.ofSeconds(8));
            for (Kind kind : List.of(Kind.WRITER, Kind.BUSY, Kind.DIRECT)) {
                Duration longest = of(kind).stream()
                        .map(TimedClient::longestWait)
                        .max(Duration::compareTo)
                        .orElseThrow();
                System.out.println(title + ", " + kind + ": " + longest.toMillis() + " ms");
                assertThat(longest).as("longest wait of %s", kind).isLessThan(limit);
                assertThat(of(kind)).as("no write fails").allMatch(client -> client.failures == 0);
            }
            assertThat(of(Kind.LOCK)).as("no lock is lost").allMatch(TimedClient::holdsLock);
            assertThat(registrations()).as("no lease is lost").isEqualTo(leases);
        }
    }
}
