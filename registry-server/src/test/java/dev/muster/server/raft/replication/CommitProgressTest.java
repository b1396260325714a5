// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.internal.v1.PeerView;
import dev.muster.server.leadership.Evidence;
import dev.muster.server.raft.log.PendingWriteState;
import dev.muster.server.raft.replication.CommitProgress.Log;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CommitProgressTest {
    private static final Peer N2 = new Peer("n2", "b", "host2:7441", "");
    private static final Peer N3 = new Peer("n3", "c", "host3:7441", "");

    private long nanos;
    private boolean thirdAnswers = true;
    private long matchIndex = 7;
    private Log log = new Log(7, 7, 8, 8);
    private PendingWriteState writes = PendingWriteState.WAITING;
    private final CommitProgress progress = new CommitProgress(
            "n1", new ElectionTimeouts(Duration.ofMillis(500), Duration.ofSeconds(1), () -> nanos), () -> nanos);

    @Test
    void entriesThatReachNobodyAreEvidence() {
        stall(N2, "n1", "n3");
        stall(N3, "n1", "n2");

        Evidence evidence = evidenceAfter(2).orElseThrow();
        assertThat(evidence.description()).contains("n2 at host2:7441 and n3 at host3:7441", "MTU");
        assertThat(evidence.successors()).contains(List.of("n2", "n3"));
    }

    @Test
    void followerWithoutAMajorityIsNoSuccessor() {
        stall(N2, "n1");
        thirdAnswers = false;

        Evidence evidence = evidenceAfter(60).orElseThrow();
        assertThat(evidence.successors()).contains(List.of());
        assertThat(evidence.objection()).endsWith("form no majority");
        assertThat(progress.stall().problem().orElseThrow()).contains("cannot commit", "n2 at host2:7441");
    }

    @Test
    void oneSlowFollowerIsEnough() {
        stall(N2, "n1", "n3");
        flowTo(N3).onAttempt();

        assertThat(evidenceAfter(61)).isEmpty();
        assertThat(progress.stall()).isEqualTo(new CommitStall(Duration.ofMinutes(1), List.of(N2), Optional.empty()));
    }

    @Test
    void writesThatAreRefusedLostUncommittedOrUnappliedAreEvidence() {
        idle(N2, "n1", "n3");
        idle(N3, "n1", "n2");

        assertEvidenceAfterPatience(new Log(7, 7, 7, 7), PendingWriteState.REFUSED, "the log of n1 refuses them");
        assertEvidenceAfterPatience(new Log(8, 8, 8, 8), PendingWriteState.WAITING, "does not complete them");
        assertEvidenceAfterPatience(new Log(9, 9, 10, 10), PendingWriteState.WAITING, "does not complete them");
        assertEvidenceAfterPatience(new Log(10, 11, 11, 11), PendingWriteState.WAITING, "does not complete them");
    }

    private void assertEvidenceAfterPatience(Log stuck, PendingWriteState open, String cause) {
        log = stuck;
        writes = open;
        assertThat(evidenceAfter(CommitProgress.PATIENCE)).isEmpty();
        assertThat(progress.stall().problem()).isEmpty();

        Evidence evidence = evidenceAfter(1).orElseThrow();
        assertThat(evidence.description()).startsWith("writes fail").contains(cause);
        assertThat(evidence.successors()).contains(List.of("n2", "n3"));
        assertThat(progress.stall().problem()).contains(evidence.description());
        assertThat(progress.stall().waited()).isEqualTo(Duration.ofSeconds(CommitProgress.PATIENCE));
    }

    @Test
    void refusedWritesCauseNoElectionUnlessTheOthersReachEachOther() {
        AppendStallDetector second = idle(N2, "n1");
        idle(N3, "n1");
        log = new Log(7, 7, 7, 7);
        writes = PendingWriteState.REFUSED;
        assertThat(evidenceAfter(60).orElseThrow().successors()).contains(List.of());

        // An idle sender checks its connection more often than a question is due.
        second.onAttempt();
        second.onSettled();
        assertThat(second.takeQuestion()).isTrue();
        second.onAnswer(PeerView.newBuilder().addReached("n3").build());
        assertThat(evidenceAfter(1).orElseThrow().successors()).contains(List.of("n2"));
    }

    @Test
    void idleLeaderHasNoFaultAndAsksNobody() {
        AppendStallDetector flow = idle(N2, "n1", "n3");
        log = new Log(7, 7, 7, 7);
        writes = PendingWriteState.NONE;

        assertThat(evidenceAfter(60)).isEmpty();
        assertThat(progress.stall()).isEqualTo(CommitStall.NONE);
        assertThat(flow.takeQuestion()).isFalse();
    }

    @Test
    void pendingFsyncIsProgress() {
        log = new Log(7, 7, 7, 8);

        assertThat(evidenceAfter(60)).isEmpty();
        assertThat(progress.stall().waited()).isGreaterThan(Duration.ofSeconds(50));
    }

    @Test
    void followerThatCatchesUpIsProgressOnlyWhileAnEntryWaits() {
        flowTo(N2).onAttempt();
        assertThat(evidenceAfter(60)).isEmpty();

        log = new Log(8, 8, 8, 8);
        writes = PendingWriteState.REFUSED;
        assertThat(evidenceAfter(60)).isPresent();
    }

    @Test
    void attemptsToReachASilentFollowerAreNoProgress() {
        flowTo(N3).onAttempt();
        thirdAnswers = false;

        assertThat(evidenceAfter(60)).isPresent();
    }

    @Test
    void repetitionOfARejectedRequestIsProgressOnlyIfTheFollowerWorksOnIt() {
        AppendStallDetector flow = flowTo(N2);
        flow.onRejected();
        flow.onAttempt();
        assertThat(evidenceAfter(60)).isPresent();

        flow.onAnswer(PeerView.newBuilder().setBusy(true).build());
        assertThat(evidenceAfter(60)).isEmpty();
    }

    @Test
    void confirmedAndAppliedEntriesAreProgress() {
        log = new Log(7, 100, 101, 101);
        for (int i = 0; i < 10; i++) {
            matchIndex++;
            assertThat(evidenceAfter(CommitProgress.PATIENCE)).isEmpty();
        }
        for (int i = 0; i < 10; i++) {
            log = new Log(8 + i, 100, 101, 101);
            assertThat(evidenceAfter(CommitProgress.PATIENCE)).isEmpty();
        }
    }

    @Test
    void pauseOfTheProcessIsNoEvidence() {
        assertThat(evidenceAfter(2)).isEmpty();
        nanos += Duration.ofMinutes(1).toNanos();

        assertThat(evidenceAfter(1)).isEmpty();
    }

    private AppendStallDetector flowTo(Peer follower) {
        return progress.newFlow(PeerAddresses.raftPeer(follower).getId());
    }

    private AppendStallDetector idle(Peer follower, String... reached) {
        AppendStallDetector flow = flowTo(follower);
        flow.onAnswer(PeerView.newBuilder().addAllReached(List.of(reached)).build());
        return flow;
    }

    private void stall(Peer follower, String... reached) {
        AppendStallDetector flow = flowTo(follower);
        flow.onAttempt();
        for (int i = 0; i < AppendStallDetector.STALLED_AFTER; i++) {
            flow.onAnswer(PeerView.newBuilder().addAllReached(List.of(reached)).build());
        }
    }

    private Optional<Evidence> evidenceAfter(int seconds) {
        var followers = List.of(
                new CommitProgress.Follower(N2, true, matchIndex),
                new CommitProgress.Follower(N3, thirdAnswers, matchIndex));
        Optional<Evidence> evidence = Optional.empty();
        for (int i = 0; i < seconds; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            evidence = progress.check(log, writes, () -> followers);
        }
        return evidence;
    }
}
