// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.client.internal.GrpcClient;
import dev.muster.core.Limits;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.testing.simulation.node.SimulatedCluster.Member;
import dev.muster.v1.RegistryGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real client retries direct writes at real services. */
final class DirectWritesTest {
    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(name -> new Member(name, name + ":7400"))
            .toList();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ServiceInstance DATABASE =
            ServiceInstance.of("db", "a").endpoint("sql", "10.0.0.1", 5432);

    /** A second execution would be rejected. */
    private static final Change CREATE = Change.registerIfAbsent(DATABASE);

    private final Scheduler scheduler = new Scheduler(3);
    private final SimulatedNetwork network = new SimulatedNetwork(scheduler);
    private final LostResponse loss = new LostResponse();
    private final GrpcClient client = connect("writer", loss);

    @Test
    void retryAtTheNextLeaderGetsTheFirstResult() {
        SimulatedCluster cluster = found();
        CompletableFuture<WriteResult> write = createAndLoseResponse();
        long revision = cluster.committedState().revision();
        cluster.leader().orElseThrow().kill();
        loss.resetConnection();

        assertThat(await(write).incarnation()).isEqualTo(revision);
    }

    @Test
    void writeSurvivesTheSilenceOfEachNode() {
        SimulatedCluster cluster = found();
        cluster.nodes().forEach(node -> {
            await(client.writeDirectAsync(CREATE));
            node.host().pause();
            await(client.writeDirectAsync(Change.deregister(DATABASE.key())));
            await(client.writeDirectAsync(CREATE));
            node.host().resume();
            scheduler.runFor(TIMEOUT);

            assertThat(cluster.committedState().catalog().instanceCount())
                    .as("after the delayed first attempt")
                    .isOne();
            await(client.writeDirectAsync(Change.deregister(DATABASE.key())));
        });
    }

    @Test
    void retryGetsTheFirstRejection() {
        found();
        await(client.writeDirectAsync(CREATE));
        CompletableFuture<WriteResult> write = createAndLoseResponse();
        await(client.writeDirectAsync(Change.deregister(DATABASE.key())));
        loss.resetConnection();

        assertFails(write, Reason.CONFLICT, Fate.NOT_APPLIED);
    }

    @Test
    void retriesThatReachNoNodeLeaveTheOutcomeUnknown() {
        SimulatedCluster cluster = found();
        CompletableFuture<WriteResult> write = createAndLoseResponse();
        cluster.kill();
        loss.resetConnection();

        assertFails(write, Reason.UNKNOWN_OUTCOME, Fate.UNKNOWN);
    }

    @Test
    @Tag("integration")
    void retryAfter20000WritesHasAnUnknownOutcomeAndIsNotExecuted() {
        SimulatedCluster cluster = found();
        CompletableFuture<WriteResult> write = createAndLoseResponse();
        GrpcClient other = connect("other", new LostResponse());
        for (int round = 0; round < 200; round++) {
            Stream.generate(() -> other.writeDirectAsync(Change.register(DATABASE)))
                    .limit(100)
                    .toList()
                    .forEach(this::await);
        }
        await(other.writeDirectAsync(Change.deregister(DATABASE.key())));
        loss.resetConnection();

        assertThat(assertFails(write, Reason.UNKNOWN_OUTCOME, Fate.UNKNOWN)).hasMessageContaining("NOT_RETAINED");
        assertThat(cluster.committedState().catalog().instanceCount()).isZero();
        assertThat(await(client.writeDirectAsync(CREATE)).incarnation()).isPositive();
    }

    @Test
    void restoredClusterExecutesNoRetryButANewWrite() {
        SimulatedCluster cluster = found();
        var backup = cluster.backup();
        CompletableFuture<WriteResult> write = createAndLoseResponse();
        cluster.kill();
        ready(SimulatedCluster.restore(scheduler, network, MEMBERS, backup));
        loss.resetConnection();

        assertFails(write, Reason.UNKNOWN_OUTCOME, Fate.UNKNOWN);
        assertThat(await(client.writeDirectAsync(CREATE)).incarnation()).isPositive();
    }

    @Test
    void keyThatIsTooOldAtTheFirstAttemptIsReplaced() {
        SimulatedCluster cluster = found();
        var backup = cluster.backup();
        await(client.writeDirectAsync(CREATE));
        cluster.kill();
        scheduler.runFor(Duration.ofMillis(100));
        CompletableFuture<WriteResult> write = client.writeDirectAsync(CREATE);
        SimulatedCluster restored = SimulatedCluster.restore(scheduler, network, MEMBERS, backup);

        assertThat(await(write).position().epochId())
                .isEqualTo(restored.committedState().epochId());
        assertThat(loss.methods).containsSubsequence("Register", "Status", "Register");
    }

    @Test
    void steadyWritesNeedNoFurtherCall() {
        found();
        await(client.writeDirectAsync(CREATE));
        loss.methods.clear();
        writeSteadily();

        assertThat(loss.methods).hasSize(30).containsOnly("Register");
    }

    private void writeSteadily() {
        for (int i = 0; i < 30; i++) {
            scheduler.runFor(Duration.ofMillis(500));
            await(client.writeDirectAsync(Change.register(DATABASE)));
        }
    }

    private CompletableFuture<WriteResult> createAndLoseResponse() {
        loss.ofNext(RegistryGrpc.getRegisterMethod());
        CompletableFuture<WriteResult> write = client.writeDirectAsync(CREATE);
        assertThat(scheduler.runUntil(loss::hasHappened, TIMEOUT)).isTrue();
        return write;
    }

    private MusterException assertFails(CompletableFuture<WriteResult> write, Reason reason, Fate fate) {
        MusterException failure = (MusterException) await(write.handle((result, thrown) -> thrown));
        assertThat(failure).returns(reason, MusterException::reason).returns(fate, MusterException::fate);
        return failure;
    }

    private <T> T await(CompletableFuture<T> call) {
        assertThat(scheduler.runUntil(call::isDone, TIMEOUT.plusSeconds(1))).isTrue();
        return call.join();
    }

    private SimulatedCluster found() {
        return ready(SimulatedCluster.found(scheduler, network, MEMBERS, Limits.FEATURE_LEVEL));
    }

    private SimulatedCluster ready(SimulatedCluster cluster) {
        assertThat(scheduler.runUntil(cluster::isReady, TIMEOUT)).isTrue();
        return cluster;
    }

    private GrpcClient connect(String name, LostResponse interceptor) {
        Host host = scheduler.newHost(name);
        return new GrpcClient(
                options(name),
                new SimulatedLoop(host),
                new SplittableRandom(name.hashCode()),
                address -> network.connect(host, address, interceptor));
    }

    private static ClientOptions options(String name) {
        List<String> endpoints = MEMBERS.stream().map(Member::address).toList();
        return new ClientOptions(endpoints, name, "default", TIMEOUT, TIMEOUT, Optional.empty(), false);
    }
}
