// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.Limits;
import dev.muster.internal.v1.Command;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.v1.MaintenanceScope;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.StartMaintenanceRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

final class SweeperTest {
    private static final int TTL = 10_000;

    private final SingleReplica real = Replicas.inline();
    private final ScriptedReplica replica = new ScriptedReplica(real);
    private final FakeEventLoop loop = new FakeEventLoop();

    @Test
    void whatOneCommandLeavesIsRemovedByTheNextOnes() {
        Sweeper.start(replica, loop, () -> 0);
        endLeaseWith(3 * Limits.MAX_REMOVALS_PER_COMMAND);
        assertThat(real.state().catalog().instanceCount()).isPositive();

        loop.run();

        assertThat(real.state().catalog().instanceCount()).isZero();
        assertThat(replica.submitted()).filteredOn(Command::hasSweepLeases).hasSize(2);
    }

    @Test
    void otherWritesGetAPauseBetweenTwoCommands() {
        Sweeper.start(replica, loop, () -> 0);
        endLeaseWith(3 * Limits.MAX_REMOVALS_PER_COMMAND);
        CompletableFuture<Result> first = new CompletableFuture<>();
        replica.answerNextSubmit(first);
        loop.advance(Duration.ofMillis(40));

        first.complete(Result.getDefaultInstance());
        Replicas.granted(replica, TTL);
        loop.advance(Duration.ofMillis(9));
        assertThat(replica.submitted()).filteredOn(Command::hasSweepLeases).hasSize(1);

        loop.advance(Duration.ofMillis(1));
        assertThat(real.state().catalog().instanceCount()).isZero();
    }

    @Test
    void commandWhoseOutcomeIsUnknownIsRepeated() {
        Sweeper.start(replica, loop, () -> 0);
        endLeaseWith(2 * Limits.MAX_REMOVALS_PER_COMMAND);
        replica.answerNextSubmit(CompletableFuture.failedFuture(
                ReplicaException.of(Reason.REASON_UNKNOWN_OUTCOME, "scripted: unknown outcome")));

        loop.run();
        assertThat(real.state().catalog().instanceCount()).isPositive();
        loop.advance(Duration.ofSeconds(1));

        assertThat(real.state().catalog().instanceCount()).isZero();
    }

    @Test
    void newLeaderGoesOn() {
        endLeaseWith(2 * Limits.MAX_REMOVALS_PER_COMMAND);
        real.loseLeadership("node-2", "127.0.0.1:1").join();
        Sweeper.start(replica, loop, () -> 0);
        loop.run();
        assertThat(replica.submitted()).noneMatch(Command::hasSweepLeases);

        real.lead().join();
        loop.run();

        assertThat(real.state().catalog().instanceCount()).isZero();
    }

    @Test
    void leaderEndsTimedMaintenanceWhenItIsDueAndThenSleeps() {
        LongSupplier clock =
                () -> 1_700_000_000_000L + Duration.ofNanos(loop.nanos()).toMillis();
        ScriptedReplica timed = new ScriptedReplica(Replicas.withClock(clock));
        Sweeper.start(timed, loop, clock);
        Replicas.done(
                timed,
                Command.newBuilder()
                        .setStartMaintenance(StartMaintenanceRequest.newBuilder()
                                .setScope(MaintenanceScope.newBuilder().setHost("db1"))
                                .setDurationMillis(10_000)));

        loop.advance(Duration.ofSeconds(9));
        assertThat(timed.submitted()).noneMatch(Command::hasAdvanceMaintenance);
        loop.advance(Duration.ofSeconds(3));

        assertThat(timed.state().maintenance().isEmpty()).isTrue();
        assertThat(timed.submitted()).filteredOn(Command::hasAdvanceMaintenance).hasSize(1);
        assertThat(loop.waitingTasks()).isZero();
    }

    private void endLeaseWith(int instances) {
        long lease = Replicas.granted(replica, TTL);
        for (int i = 0; i < instances; i++) {
            Replicas.registered(replica, "orders", "i" + i, lease);
        }
        Replicas.done(
                replica,
                Command.newBuilder()
                        .setRevokeLease(RevokeLeaseRequest.newBuilder().setLease(lease)));
    }
}
