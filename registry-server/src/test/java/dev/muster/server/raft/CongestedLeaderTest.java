// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CongestedLeaderTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private long nanos;
    private boolean thirdAnswers = true;
    private boolean isOffered = true;
    private final List<String> reports = new ArrayList<>();
    private final Congestion congestion = new Congestion(LIMIT.dividedBy(2), () -> nanos);
    private final CongestedLeader leader = new CongestedLeader("n1", LIMIT, congestion, () -> nanos, reports::add);

    @Test
    void aLeaderYieldsOnlyIfCongestionDelaysItsConfirmationsTooLong() {
        assertThat(yieldsAt(LIMIT.plusNanos(1))).isFalse();
        congestion.onNotice();
        assertThat(yieldsAt(LIMIT)).isFalse();

        assertThat(yieldsAt(LIMIT.plusNanos(1))).isTrue();
        assertThat(reports).singleElement().asString().contains("LEADER_YIELDS", "n2 at host2:7441", "thin link");
    }

    @Test
    void itsSuccessorStaysUntilTheLinksWereCalmForLong() {
        for (int burst = 0; burst < 5; burst++) {
            congestion.onNotice();
            assertThat(yieldsAt(LIMIT.plusNanos(1))).isFalse();
            calm(CongestedLeader.CALM.dividedBy(2));
        }
        assertThat(reports).hasSize(5).allMatch(report -> report.startsWith("LEADER_STALLED"));

        calm(CongestedLeader.CALM);
        congestion.onNotice();
        assertThat(yieldsAt(LIMIT.plusNanos(1))).isTrue();
    }

    @Test
    void aLeaderStaysIfNoOtherCouldBeElected() {
        calm(LIMIT);
        thirdAnswers = false;
        congestion.onNotice();

        assertThat(yieldsAt(LIMIT.plusNanos(1))).isFalse();
        assertThat(reports).singleElement().asString().endsWith("has better links");
    }

    @Test
    void aLeaderStaysUntilAFollowerHasMeasuredQuickLinks() {
        isOffered = false;
        calm(LIMIT);
        congestion.onNotice();
        BetterLinks follower = new BetterLinks(LIMIT.dividedBy(2), () -> nanos);
        for (int millis : new int[] {200, 20}) {
            CompletableFuture<Void> ping = new CompletableFuture<>();
            follower.survey(
                    List.of(new Peer("n3", "c", "host3:7441", "")), peer -> ping, congestion.betterLinks()::onOffer);
            nanos += Duration.ofMillis(millis).toNanos();
            ping.complete(null);
            assertThat(yieldsAt(LIMIT.plusNanos(1)))
                    .isEqualTo(follower.areOwn())
                    .isEqualTo(millis == 20);
            nanos += BetterLinks.INTERVAL.toNanos();
        }
    }

    private void calm(Duration time) {
        for (long i = 0; i < time.toSeconds(); i++) {
            nanos += LIMIT.toNanos();
            congestion.check(true);
            assertThat(yieldsAt(Duration.ZERO)).isFalse();
        }
    }

    private boolean yieldsAt(Duration unconfirmed) {
        if (isOffered) {
            congestion.betterLinks().onOffer();
        }
        return leader.check(
                unconfirmed::toNanos,
                () -> List.of(
                        new CommitProgress.Follower(new Peer("n2", "b", "host2:7441", ""), true),
                        new CommitProgress.Follower(new Peer("n3", "c", "host3:7441", ""), thirdAnswers)));
    }
}
