// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.LockRequest;
import dev.muster.client.internal.lock.HeldLock;
import dev.muster.core.Limits;
import dev.muster.core.LockState;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import dev.muster.testing.simulation.node.SimulatedCluster;
import dev.muster.testing.simulation.node.SimulatedCluster.Member;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.ReleaseLockRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Promises of locks that random runs seldom put to the test. */
@Tag("integration")
final class LockServiceTest {
    private static final List<Member> MEMBERS = Stream.of("n1", "n2", "n3")
            .map(name -> new Member(name, name + ":7400"))
            .toList();
    private static final LockRequest JOBS = LockRequest.of("jobs").maxWait(Duration.ofHours(1));
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Scheduler scheduler = new Scheduler(3);
    private final Stage stage = new Stage(scheduler, new SimulatedNetwork(scheduler));

    @Test
    void keptLockOfAKilledProcessEndsInTimeAcrossChangesOfTheLeader() {
        SimulatedCluster cluster = found();
        ClientProcess holder = process("holder");
        HeldLock lock = (HeldLock) within(SECOND, holder.client.lockAsync(JOBS));
        within(SECOND, lock.keepForAsync(Duration.ofSeconds(20)));
        holder.kill();

        for (int change = 0; change < 2; change++) {
            scheduler.runFor(Duration.ofSeconds(9));
            cluster.transferLeadership();
        }

        scheduler.runFor(SECOND);
        assertThat(jobs(cluster).hasHolder()).isTrue();
        scheduler.runFor(Duration.ofSeconds(4));
        assertThat(jobs(cluster).hasHolder()).isFalse();
    }

    @Test
    void requestThatArrivesAfterTheReleaseOfItsContenderAcquiresNothing() {
        SimulatedCluster cluster = found();
        ClientProcess process = process("a");
        String contender = "0123456789abcdef";
        within(
                SECOND,
                process.call(
                        LocksGrpc.getReleaseMethod(),
                        ReleaseLockRequest.newBuilder()
                                .setName(JOBS.name())
                                .setContender(contender)
                                .build()));

        var delayed = process.call(
                LocksGrpc.getAcquireMethod(),
                AcquireLockRequest.newBuilder()
                        .setName(JOBS.name())
                        .setContender(contender)
                        .build());
        scheduler.runFor(SECOND);

        assertThat(jobs(cluster).hasHolder()).isFalse();
        assertThat(delayed).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("was released");
    }

    private SimulatedCluster found() {
        SimulatedCluster cluster = SimulatedCluster.found(scheduler, stage.network, MEMBERS, Limits.FEATURE_LEVEL);
        assertThat(scheduler.runUntil(cluster::isReady, Duration.ofSeconds(10))).isTrue();
        return cluster;
    }

    private ClientProcess process(String name) {
        List<String> endpoints = MEMBERS.stream().map(Member::address).toList();
        return new ClientProcess(stage, name, Application.options(name, endpoints, Judge.PATIENT_TIMEOUT, false));
    }

    private static LockState jobs(SimulatedCluster cluster) {
        return LockState.of(cluster.committedState(), JOBS.name());
    }

    private <T> T within(Duration time, CompletableFuture<T> call) {
        assertThat(scheduler.runUntil(call::isDone, time))
                .as("an answer within %s", time)
                .isTrue();
        return call.join();
    }
}
