// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.core.Limits;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LeasesGrpc;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls at both followers whose leader executes them, and is lost before its answers arrive. The callers repeat nothing. */
final class ForwardedFailoverTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final Scheduler scheduler = new Scheduler(1);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final SimulatedCluster cluster = SimulatedCluster.found(
            scheduler,
            network,
            Stream.of("n1", "n2", "n3")
                    .map(name -> new SimulatedCluster.Member(name, name + ":7400"))
                    .toList(),
            Limits.FEATURE_LEVEL);
    private final Host app = scheduler.newHost("app");

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWriteWithAKeyGetsItsFirstResultFromTheSuccessor(int follower) {
        Future<?> write = loseLeaderDuringGrant(follower, "key");

        scheduler.runFor(Duration.ofMillis(50));

        assertThat(write).succeedsWithin(Duration.ZERO);
        assertThat(cluster.committedState().leases().size()).isOne();
    }

    @Test
    void aWriteWithoutAKeyIsNotRepeated() {
        assertUnknown(loseLeaderDuringGrant(0, ""));

        assertThat(cluster.committedState().leases().size()).isOne();
    }

    @Test
    void aRefusalOfTheSuccessorLeavesTheOutcomeUnknown() {
        assertUnknown(loseLeaderDuringGrant(0, "muster-auto:0000000000000001:1:a"));
    }

    private void assertUnknown(Future<?> write) {
        assertThat(scheduler.runUntil(write::isDone, LIMIT)).isTrue();
        assertThatThrownBy(write::get).hasMessageContaining("it may have been executed");
    }

    private Future<?> loseLeaderDuringGrant(int follower, String key) {
        assertThat(scheduler.runUntil(cluster::isReady, LIMIT)).isTrue();
        scheduler.runFor(Duration.ofSeconds(1));
        SimulatedNode leader = cluster.leader().orElseThrow();
        SimulatedNode home = cluster.nodes().stream()
                .filter(node -> !node.equals(leader))
                .toList()
                .get(follower);
        long before = leader.replica().progress().commitIndex();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER), key);
        Future<?> write = LeasesGrpc.newFutureStub(
                        network.connect(app, home.address(), MetadataUtils.newAttachHeadersInterceptor(headers)))
                .grant(GrantLeaseRequest.newBuilder().setTtlMillis(60_000).build());
        assertThat(scheduler.runUntil(() -> leader.replica().progress().commitIndex() > before, LIMIT))
                .isTrue();
        network.isolate(leader.name());
        assertThat(scheduler.runUntil(() -> !cluster.leader().orElse(leader).equals(leader), LIMIT))
                .isTrue();
        assertThat(write).isNotDone();
        return write;
    }
}
