// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.failureOf;
import static dev.muster.server.raft.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.raft.replication.CommitStall;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.v1.Reason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis refuses the writes of a leader whose disk and links work, because it waits for a transfer to a stopped follower. */
@Tag("integration")
@Tag("timed")
final class RefusedWritesTest {
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private RaftGroupFixture group;
    private RaftReplica leader;
    private int stopped;

    @BeforeEach
    void stopAFollowerThatHasTheWholeLog(@TempDir Path root) throws Exception {
        group = new RaftGroupFixture(root, 3, RaftGroupFixture.shortTimeouts());
        leader = group.replica(group.awaitLeader());
        leader.reportFaultsTo(reports::add);
        stopped = (group.leader() + 1) % 3;
        get(leader.submit(RaftGroupFixture.register("orders", "before")));
        await().until(() -> group.replica(stopped).progress().appliedIndex()
                >= leader.progress().commitIndex());
        group.stop(stopped);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void leaderSaysThatWritesFailAndStepsDownWhenTheOthersFormAMajority() throws Exception {
        long term = leader.leadership().term();
        refuseOneWriteDuringATransferOf(Duration.ofHours(1));

        await().until(() -> reports.stream().anyMatch(report -> report.endsWith("the other members form no majority")));
        assertThat(leader.commitStall().problem().orElseThrow())
                .startsWith("writes fail")
                .contains("refuses them");
        assertThat(leader.leadership().term()).isEqualTo(term);
        get(leader.linearize());

        group.restart(stopped);
        await().until(() -> !leader.leadership().leads());
        assertThat(reports).anyMatch(report -> report.contains("(" + StepDownReason.STALLED_COMMITS.label() + ")"));
        get(group.replica(group.awaitLeader()).submit(RaftGroupFixture.register("orders", "after")));
        assertThat(leader.commitStall().problem()).isEmpty();
    }

    @Test
    void refusalThatEndsWithItsTransferIsNoFault() throws Exception {
        // A follower that lags gets no request, so Ratis waits for the timeout of the transfer.
        get(leader.submit(RaftGroupFixture.register("orders", "missed")));
        long committed = leader.progress().commitIndex();
        refuseOneWriteDuringATransferOf(Duration.ofSeconds(2));

        await().until(() -> leader.progress().commitIndex() > committed
                && leader.commitStall().equals(CommitStall.NONE));
        assertThat(leader.progress().commitIndex()).isEqualTo(committed + 1);
        assertThat(reports).isEmpty();
    }

    @Test
    void transferToAMemberThatDoesNotAnswerIsNotAttempted() throws Exception {
        String silent = group.founders.get(stopped).node();
        assertThat(get(leader.answeringMembers())).hasSize(2);

        CompletableFuture<Void> transfer = leader.transferLeadership(silent, StepDownReason.OPERATOR);

        assertThat(failureOf(transfer).error().getReason()).isEqualTo(Reason.REASON_UNAVAILABLE);
        assertThat(failureOf(transfer).error().getMessage()).contains("the leader gets no answer from " + silent);
        get(leader.submit(RaftGroupFixture.register("orders", "after")));
    }

    /** Asks Ratis directly, so that nothing else of the node knows of the transfer. */
    private void refuseOneWriteDuringATransferOf(Duration timeout) throws Exception {
        RaftServer.Division division = leader.division();
        var _ = division.getRaftServer()
                .transferLeadershipAsync(new TransferLeadershipRequest(
                        ClientId.randomId(),
                        division.getId(),
                        division.getGroup().getGroupId(),
                        0,
                        PeerAddresses.raftPeer(group.founders.get(stopped)).getId(),
                        timeout.toMillis()));
        assertThat(failureOf(leader.submit(RaftGroupFixture.register("orders", "refused")))
                        .error()
                        .getReason())
                .isEqualTo(Reason.REASON_NOT_LEADER);
    }
}
