// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.internal.v1.PeerView;
import dev.muster.server.leadership.Evidence;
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

        assertThat(evidenceAfter(61)).isEmpty();
        assertThat(progress.stall()).isEqualTo(new CommitStall(Duration.ofMinutes(1), List.of(N2), Optional.empty()));
    }

    private void stall(Peer follower, String... reached) {
        EntryFlow flow = progress.newFlow(PeerAddresses.raftPeer(follower).getId());
        flow.onAttempt();
        for (int i = 0; i < EntryFlow.STALLED_AFTER; i++) {
            flow.onAnswer(PeerView.newBuilder().addAllReached(List.of(reached)).build());
        }
    }

    private Optional<Evidence> evidenceAfter(int seconds) {
        var followers = List.of(new CommitProgress.Follower(N2, true), new CommitProgress.Follower(N3, thirdAnswers));
        Optional<Evidence> evidence = Optional.empty();
        for (int i = 0; i < seconds; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            evidence = progress.check(7, 8, () -> followers);
        }
        return evidence;
    }
}
