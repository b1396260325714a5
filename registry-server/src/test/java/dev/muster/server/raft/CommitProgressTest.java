// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.internal.v1.PeerView;
import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CommitProgressTest {
    private static final Peer N2 = new Peer("n2", "b", "host2:7441", "");
    private static final Peer N3 = new Peer("n3", "c", "host3:7441", "");

    private long nanos;
    private boolean thirdAnswers = true;
    private final List<String> reports = new ArrayList<>();
    private final CommitProgress progress = new CommitProgress(
            "n1",
            new ElectionTimeouts(Duration.ofMillis(500), Duration.ofSeconds(1), () -> nanos),
            () -> nanos,
            reports::add);

    @Test
    void aLeaderWhoseEntriesReachNobodyYieldsAndCanLeadAgain() {
        stall(N2, "n1", "n3");
        stall(N3, "n1", "n2");

        assertThat(yieldsWithin(2)).isOne();
        assertThat(reports)
                .singleElement()
                .asString()
                .startsWith("LEADER_YIELDS")
                .contains("n2 at host2:7441 and n3 at host3:7441", "MTU");
        assertThat(progress.abstains()).isTrue();
        nanos += Duration.ofSeconds(CommitProgress.ABSTENTION_TIMEOUTS).toNanos();
        assertThat(progress.abstains()).isFalse();
    }

    @Test
    void aLastingFaultCausesNoSeriesOfElections() {
        stall(N2, "n1", "n3");
        stall(N3, "n1", "n2");

        assertThat(yieldsWithin(1_000)).isEqualTo(8);
        assertThat(yieldsWithin(3_600)).isEqualTo(6);
    }

    @Test
    void aLeaderStaysAndSaysWhyIfNoOtherCouldBeElected() {
        stall(N2, "n1");
        thirdAnswers = false;

        assertThat(yieldsWithin(60)).isZero();
        assertThat(progress.stall().problem().orElseThrow()).contains("cannot commit", "n2 at host2:7441");
        assertThat(reports)
                .singleElement()
                .asString()
                .startsWith("LEADER_STALLED")
                .endsWith("form no majority");
    }

    @Test
    void oneSlowFollowerIsEnough() {
        stall(N2, "n1", "n3");

        assertThat(yieldsWithin(61)).isZero();
        assertThat(progress.stall()).isEqualTo(new CommitStall(Duration.ofMinutes(1), List.of(N2), Optional.empty()));
    }

    private void stall(Peer follower, String... reached) {
        EntryFlow flow = progress.newFlow(GroupAdmin.raftPeer(follower).getId());
        flow.onAttempt();
        for (int i = 0; i < EntryFlow.STALLED_AFTER; i++) {
            flow.onAnswer(PeerView.newBuilder().addAllReached(List.of(reached)).build());
        }
    }

    private int yieldsWithin(int seconds) {
        var followers = List.of(new CommitProgress.Follower(N2, true), new CommitProgress.Follower(N3, thirdAnswers));
        int yields = 0;
        for (int i = 0; i < seconds; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            yields += progress.check(7, 8, () -> followers) ? 1 : 0;
        }
        return yields;
    }
}
