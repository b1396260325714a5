// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Consistency;
import dev.muster.client.LookupQuery;
import dev.muster.reserved.FeatureLevels;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.testing.simulation.node.SimulatedCluster.Member;
import dev.muster.testing.simulation.node.SimulatedNode;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.StatusRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster below the floor serves no client, and its leader raises it. */
@Tag("integration")
final class FloorTest {
    private static final int OLD_LEVEL = 3;
    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(name -> new Member(name, name + ":7400"))
            .toList();

    private final Scheduler scheduler = new Scheduler(3);
    private final Stage stage = new Stage(scheduler, new SimulatedNetwork(scheduler));
    private final SimulatedCluster cluster = SimulatedCluster.found(scheduler, stage.network, MEMBERS, OLD_LEVEL);

    @Test
    void nodeBelowTheFloorAnswersOnlyItsStatus() {
        SimulatedNode elected = awaitLevel(OLD_LEVEL);
        cluster.nodes().stream().filter(node -> node != elected).forEach(SimulatedNode::kill);
        ClientProcess process = process(List.of(elected.name() + ":7400"));

        var status = within(process.call(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()));
        var lookup = process.client.lookupAsync(LookupQuery.of("web").consistency(Consistency.LOCAL));
        runUntil(lookup::isDone);

        assertThat(status.getReady()).isFalse();
        assertThat(status.getNotReady()).contains("feature level 3 (expected: 6)");
        assertThat(lookup).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("feature level 3");
    }

    /** The levels are those before the first command, while the raise is in the log, and after it. */
    @ParameterizedTest
    @ValueSource(ints = {0, OLD_LEVEL, FeatureLevels.FLOOR})
    void successorOfAKilledLeaderServesAtTheFloor(int level) {
        SimulatedNode killed = awaitLevel(level);
        killed.kill();
        var lookup =
                process(MEMBERS.stream().map(Member::address).toList()).client.lookupAsync(LookupQuery.of("web"));

        runUntil(() -> cluster.leader().isPresent());

        assertThat(cluster.leader().orElseThrow().replica().state().featureLevel())
                .isEqualTo(FeatureLevels.FLOOR);
        assertThat(within(lookup).instances()).isEmpty();
    }

    /** Returns the elected node at the moment at which its state has this level. */
    private SimulatedNode awaitLevel(int level) {
        runUntil(() -> elected(level).findAny().isPresent());
        return elected(level).findAny().orElseThrow();
    }

    private Stream<SimulatedNode> elected(int level) {
        return cluster.nodes().stream()
                .filter(node ->
                        node.replica().isElected() && node.replica().state().featureLevel() == level);
    }

    private ClientProcess process(List<String> endpoints) {
        return new ClientProcess(stage, "app", Application.options("app", endpoints, Judge.PATIENT_TIMEOUT, false));
    }

    private <T> T within(CompletableFuture<T> call) {
        runUntil(call::isDone);
        return call.join();
    }

    private void runUntil(BooleanSupplier condition) {
        assertThat(scheduler.runUntil(condition, Duration.ofMinutes(1))).isTrue();
    }
}
