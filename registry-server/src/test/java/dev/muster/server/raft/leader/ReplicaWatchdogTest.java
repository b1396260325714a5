// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.raft.Configuration;
import dev.muster.server.raft.Fake;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

final class ReplicaWatchdogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Configuration MEMBERS = new Configuration(List.of("n1", "n2", "n3"), List.of());

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger stepDowns = new AtomicInteger();
    private final LeaderConfirmations confirmations = new LeaderConfirmations(
            RaftPeerId.valueOf("n1"), () -> MEMBERS, nanos::get, new IllegalStateException("not the leader"));
    private final List<Fatal.Cause> ends = new ArrayList<>();
    private LifeCycle.State state = LifeCycle.State.RUNNING;

    @Test
    void leaderStepsDownAfterAnElectionTimeoutWithoutAQuorum() {
        ReplicaWatchdog watchdog = watchdog(() -> true);
        nanos.set(TIMEOUT.toNanos());
        watchdog.checkLeader();
        assertThat(stepDowns).hasValue(0);

        nanos.incrementAndGet();
        watchdog.checkLeader();
        assertThat(stepDowns).hasValue(1);
    }

    @Test
    void leaderStaysWhileSlowAnswersArriveAndNoLonger() {
        ReplicaWatchdog watchdog = watchdog(() -> true);
        for (int i = 0; i < 3; i++) {
            LeaderConfirmations.Ticket ticket = confirmations.ticket();
            nanos.addAndGet(Duration.ofMillis(600).toNanos());
            watchdog.checkLeader();
            confirmations.onReply(
                    RaftPeerId.valueOf("n2"),
                    ticket,
                    1,
                    AppendEntriesReplyProto.newBuilder().setTerm(1).build());
        }
        assertThat(stepDowns).hasValue(0);

        nanos.addAndGet(TIMEOUT.toNanos() + 1);
        watchdog.checkLeader();
        assertThat(stepDowns).hasValue(1);
    }

    @Test
    void nodeThatWinsAnElectionDuringTheCheckStaysLeader() {
        AtomicBoolean elected = new AtomicBoolean();
        ReplicaWatchdog watchdog = watchdog(() -> elected.getAndSet(true));
        watchdog.checkLeader();
        watchdog.checkLeader();
        assertThat(stepDowns).hasValue(0);
    }

    @Test
    void groupThatNeverFinishesClosingEndsTheProcess() throws IOException {
        ReplicaWatchdog watchdog = watchdog(() -> false);
        state = LifeCycle.State.CLOSING;
        for (int i = 0; i < ReplicaWatchdog.MAX_CLOSING_CHECKS; i++) {
            watchdog.checkGroupIsOpen("removed", () -> {});
        }
        assertThat(ends).isEmpty();

        watchdog.checkGroupIsOpen("removed", () -> {});
        assertThat(ends).containsExactly(Fatal.Cause.DEFECT);
    }

    @Test
    void fullDiskIsReportedAsTheCauseOfAClosedGroup() throws IOException {
        ReplicaWatchdog watchdog = watchdog(() -> false);
        BackgroundTasks.Task fullDisk = () -> {
            throw new IOException("No space left on device");
        };
        state = LifeCycle.State.CLOSED;
        watchdog.checkGroupIsOpen("removed", fullDisk);

        assertThatThrownBy(() -> watchdog.checkGroupIsOpen("removed", fullDisk)).hasMessageContaining("No space");
        assertThat(ends).isEmpty();
    }

    /** The watchdog of one of three nodes, in a term in which no other node has answered. */
    private ReplicaWatchdog watchdog(BooleanSupplier isLeader) {
        Object info = Fake.of(
                Map.of(
                        "isLeader",
                        arguments -> isLeader.getAsBoolean(),
                        "getLeaderId",
                        arguments -> null,
                        "getLifeCycleState",
                        arguments -> state,
                        "getCurrentTerm",
                        arguments -> 1L),
                DivisionInfo.class);

        confirmations.beginTerm(1);
        Fatal fatal = (cause, message, why) -> ends.add(cause);
        return new ReplicaWatchdog(
                (RaftServer.Division) Fake.of(
                        Map.of(
                                "getInfo",
                                arguments -> info,
                                "getId",
                                arguments -> RaftPeerId.valueOf("n1"),
                                "getRaftConf",
                                arguments -> MEMBERS),
                        RaftServer.Division.class),
                confirmations,
                problem -> stepDowns.incrementAndGet(),
                new BackgroundTasks(fatal),
                new FailoverTimings(nanos::get),
                new ElectionTimeouts(TIMEOUT.dividedBy(2), TIMEOUT, nanos::get),
                fatal);
    }
}
