// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.server.replica.AppliedEntry;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.log.Backup;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SimulatedClusterTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final List<SimulatedCluster.Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(name -> new SimulatedCluster.Member(name, name + ":7400"))
            .toList();

    private final Scheduler scheduler = new Scheduler(1);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);

    @Test
    void aWriteAtAFollowerIsForwardedAndCommitted() {
        SimulatedCluster cluster = ready(SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL));
        List<AppliedEntry> entries = new ArrayList<>();
        cluster.addCommitListener(new ReplicaListener() {
            @Override
            public void onEntry(AppliedEntry entry) {
                entries.add(entry);
            }
        });

        Future<RegisterResponse> written = register(network, scheduler.newHost("app"), follower(cluster), "a");

        assertThat(scheduler.runUntil(written::isDone, LIMIT)).isTrue();
        assertThat(written).succeedsWithin(Duration.ZERO);
        assertThat(instances(cluster)).isEqualTo(1);
        assertThat(entries)
                .extracting(AppliedEntry::revision)
                .containsExactly(cluster.committedState().revision());
    }

    @Test
    void aNodeThatHasNotReplayedItsLogIsNoOtherCluster() {
        SimulatedCluster cluster = ready(SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL));
        SimulatedNode restarted = follower(cluster);
        restarted.kill();
        restarted.start();
        restarted.replica().lag(LIMIT);
        CompletableFuture<String> answer = new CompletableFuture<>();

        WatchGrpc.newStub(network.connect(scheduler.newHost("app"), restarted.address()))
                .open(new StreamObserver<>() {
                    @Override
                    public void onNext(WatchResponse response) {
                        answer.complete(response.toString());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.complete(failure.toString());
                    }

                    @Override
                    public void onCompleted() {}
                })
                .onNext(WatchRequest.newBuilder()
                        .setHello(WatchHello.newBuilder().setClientName("app").setClusterId(cluster.clusterId()))
                        .build());

        assertThat(scheduler.runUntil(answer::isDone, LIMIT)).isTrue();
        assertThat(answer.join()).contains("UNAVAILABLE: this node has no state yet");
    }

    @Test
    void theSuccessorOfADeadLeaderWaitsForNoElectionTimeout() {
        SimulatedCluster cluster = ready(SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL));

        cluster.leader().orElseThrow().kill();

        assertThat(scheduler.runUntil(() -> cluster.leader().isPresent(), Duration.ofMillis(200)))
                .isTrue();
    }

    @Test
    void readsAtFollowersWaitForAHangingLeaderOnlyUntilItHasASuccessor() {
        SimulatedCluster cluster = ready(SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL));
        SimulatedNode hanging = cluster.leader().orElseThrow();
        hanging.host().pause();
        Host app = scheduler.newHost("app");
        List<? extends Future<?>> reads = cluster.nodes().stream()
                .filter(node -> !node.equals(hanging))
                .map(node -> RegistryGrpc.newFutureStub(network.connect(app, node.address()))
                        .lookup(LookupRequest.newBuilder().setService("orders").build()))
                .toList();

        assertThat(scheduler.runUntil(() -> !cluster.leader().orElse(hanging).equals(hanging), LIMIT))
                .isTrue();
        scheduler.runFor(Duration.ofMillis(400));

        assertThat(reads).allMatch(Future::isDone);
    }

    @Test
    void aLeaderThatStopsHasASuccessorBeforeItEnds() {
        SimulatedCluster cluster = ready(SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL));
        SimulatedNode stopped = cluster.leader().orElseThrow();

        stopped.stop();

        assertThat(scheduler.runUntil(stopped.host()::isKilled, LIMIT)).isTrue();
        assertThat(stopped.replica().leadership().leader()).isNotIn("", stopped.name());
    }

    @Test
    void eachRestoreBeginsAnotherEpochWithTheContentOfTheBackup() {
        SimulatedCluster cluster = ready(SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL));
        Host app = scheduler.newHost("app");
        assertThat(scheduler.runUntil(register(network, app, follower(cluster), "a")::isDone, LIMIT))
                .isTrue();
        Backup backup = cluster.backup();
        List<Long> epochs = new ArrayList<>(List.of(backup.state().epochId()));

        for (int restores = 0; restores < 2; restores++) {
            assertThat(scheduler.runUntil(
                            register(network, scheduler.newHost("app"), follower(cluster), "b")::isDone, LIMIT))
                    .isTrue();
            assertThat(instances(cluster)).isEqualTo(2);
            cluster.kill();
            cluster = ready(SimulatedCluster.restore(scheduler, network, MEMBERS, backup));

            assertThat(cluster.hasBegun()).isTrue();
            assertThat(instances(cluster)).isEqualTo(1);
            epochs.add(cluster.committedState().epochId());
            cluster.checkStateHashes();
        }
        assertThat(epochs).doesNotHaveDuplicates();
    }

    @Test
    void nodesAgreeAfterRandomFaultsWhichReachEachKindOfHistory() {
        Set<String> kinds = new HashSet<>();
        for (long seed = 0; seed < 8; seed++) {
            kinds.addAll(runFaults(seed).counts().keySet());
        }
        assertThat(kinds)
                .contains(
                        "deposed leader",
                        "leader steps down",
                        "leadership transfer",
                        "lagging replica",
                        "snapshot installed",
                        "start from a snapshot",
                        "unknown outcome, committed",
                        "unknown outcome, lost");
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(runFaults(1).trace().fingerprint())
                .isEqualTo(runFaults(1).trace().fingerprint())
                .isNotEqualTo(runFaults(2).trace().fingerprint());
    }

    private static Scheduler runFaults(long seed) {
        Scheduler scheduler = new Scheduler(seed);
        SimulatedNetwork network = new SimulatedNetwork(scheduler);
        SimulatedCluster cluster = SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL);
        for (int round = 0; round < 20; round++) {
            SimulatedNode node = cluster.nodes().get(scheduler.random().nextInt(MEMBERS.size()));
            SimulatedNode victim =
                    scheduler.random().nextBoolean() ? node : cluster.leader().orElse(node);
            Runnable repair = injectFault(cluster, network, victim);
            for (SimulatedNode each : cluster.nodes()) {
                var _ = register(network, scheduler.newHost("app"), each, each + "-" + round);
            }
            scheduler.runFor(scheduler.between(Duration.ZERO, Duration.ofSeconds(2)));
            if (scheduler.random().nextBoolean()) {
                cluster.takeSnapshot();
            }
            repair.run();
            scheduler.runFor(scheduler.between(Duration.ZERO, Duration.ofSeconds(1)));
            cluster.checkStateHashes();
        }
        BooleanSupplier agree = () -> cluster.isReady()
                && cluster.nodes().stream()
                        .allMatch(node -> node.replica().state().chain()
                                == cluster.committedState().chain());
        assertThat(scheduler.runUntil(agree, LIMIT)).as("seed %d", seed).isTrue();
        return scheduler;
    }

    /** Returns the end of the fault. */
    private static Runnable injectFault(SimulatedCluster cluster, SimulatedNetwork network, SimulatedNode victim) {
        String name = victim.name();
        return switch (victim.host().scheduler().random().nextInt(5)) {
            case 0 -> network.cut((from, to) -> from.equals(name) && !to.equals("app"))::repair;
            case 1 -> network.cut((from, to) -> to.equals(name) && !from.equals("app"))::repair;
            case 2 -> {
                victim.host().pause();
                yield victim.host()::resume;
            }
            case 3 -> {
                victim.kill();
                yield victim::start;
            }
            default -> cluster::transferLeadership;
        };
    }

    private SimulatedCluster ready(SimulatedCluster cluster) {
        assertThat(scheduler.runUntil(cluster::isReady, LIMIT)).isTrue();
        return cluster;
    }

    private static SimulatedNode follower(SimulatedCluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> !node.replica().leadership().leads())
                .findFirst()
                .orElseThrow();
    }

    private static int instances(SimulatedCluster cluster) {
        ServiceEntry service = cluster.committedState().catalog().service("default", "orders");
        return service == null ? 0 : service.size();
    }

    private static Future<RegisterResponse> register(
            SimulatedNetwork network, Host app, SimulatedNode node, String id) {
        return RegistryGrpc.newFutureStub(network.connect(app, node.address()))
                .register(RegisterRequest.newBuilder()
                        .setInstance(Instance.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setService("orders")
                                        .setId(id))
                                .addEndpoints(Endpoint.newBuilder()
                                        .setName("grpc")
                                        .setProtocol("grpc")
                                        .setHost("10.0.0.1")
                                        .setPort(8080)))
                        .build());
    }
}
