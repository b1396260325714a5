// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.leadership.Evidence;
import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.timeout.CongestionDetector;
import dev.muster.server.raft.timeout.FollowerLinkSurvey;
import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CongestedLeaderTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private long nanos;
    private boolean thirdAnswers = true;
    private boolean isOffered = true;
    private final CongestionDetector congestion = new CongestionDetector(LIMIT.dividedBy(2), () -> nanos);
    private final CongestedLeader leader = new CongestedLeader("n1", LIMIT, congestion, () -> nanos);

    @Test
    void onlyCongestionThatDelaysConfirmationsTooLongIsEvidence() {
        assertThat(evidenceAt(LIMIT.plusNanos(1))).isEmpty();
        congestion.onNotice();
        assertThat(evidenceAt(LIMIT)).isEmpty();

        Evidence evidence = evidenceAt(LIMIT.plusNanos(1)).orElseThrow();
        assertThat(evidence.description()).contains("n2 at host2:7441", "thin link");
        assertThat(evidence.successors()).contains(List.of("n2", "n3"));
        assertThat(evidence.isInherited()).isFalse();
    }

    @Test
    void confirmationsAreLateOnlyWhileALeaderHasEvidence() {
        congestion.onNotice();
        evidenceAt(LIMIT.plusNanos(1));
        assertThat(leader.confirmsLate()).isTrue();
        evidenceAt(LIMIT);
        assertThat(leader.confirmsLate()).isFalse();

        evidenceAt(LIMIT.plusNanos(1));
        leader.onFollowing();
        assertThat(leader.confirmsLate()).isFalse();
    }

    @Test
    void congestionAtTheElectionIsInheritedUntilTheLinksWereCalmForLong() {
        for (int burst = 0; burst < 5; burst++) {
            congestion.onNotice();
            assertThat(evidenceAt(LIMIT.plusNanos(1)).orElseThrow().isInherited())
                    .isTrue();
            calm(CongestedLeader.CALM.dividedBy(2));
        }

        calm(CongestedLeader.CALM);
        congestion.onNotice();
        assertThat(evidenceAt(LIMIT.plusNanos(1)).orElseThrow().isInherited()).isFalse();
    }

    @Test
    void followerWithoutAMajorityIsNoSuccessor() {
        calm(LIMIT);
        thirdAnswers = false;
        congestion.onNotice();

        assertThat(hasSuccessor()).isFalse();
    }

    @Test
    void thereIsNoSuccessorUntilAFollowerHasMeasuredQuickLinks() {
        isOffered = false;
        calm(LIMIT);
        congestion.onNotice();
        FollowerLinkSurvey follower = new FollowerLinkSurvey(LIMIT.dividedBy(2), () -> nanos);
        for (int millis : new int[] {200, 20}) {
            CompletableFuture<Void> ping = new CompletableFuture<>();
            follower.survey(
                    List.of(new Peer("n3", "c", "host3:7441", "")), peer -> ping, congestion.betterLinks()::onOffer);
            nanos += Duration.ofMillis(millis).toNanos();
            ping.complete(null);
            assertThat(hasSuccessor()).isEqualTo(follower.areOwn()).isEqualTo(millis == 20);
            nanos += FollowerLinkSurvey.INTERVAL.toNanos();
        }
    }

    private void calm(Duration time) {
        for (long i = 0; i < time.toSeconds(); i++) {
            nanos += LIMIT.toNanos();
            congestion.check(true);
            assertThat(evidenceAt(Duration.ZERO)).isEmpty();
        }
    }

    private boolean hasSuccessor() {
        return !evidenceAt(LIMIT.plusNanos(1))
                .orElseThrow()
                .successors()
                .orElseThrow()
                .isEmpty();
    }

    private Optional<Evidence> evidenceAt(Duration unconfirmed) {
        if (isOffered) {
            congestion.betterLinks().onOffer();
        }
        return leader.check(
                unconfirmed::toNanos,
                () -> List.of(
                        new CommitProgress.Follower(new Peer("n2", "b", "host2:7441", ""), true, 0),
                        new CommitProgress.Follower(new Peer("n3", "c", "host3:7441", ""), thirdAnswers, 0)));
    }
}
