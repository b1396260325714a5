// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.raft.Configuration;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

final class FastestFollowerTest {
    private static final RaftPeerId TWO = RaftPeerId.valueOf("n2");
    private static final RaftPeerId THREE = RaftPeerId.valueOf("n3");

    private Configuration members = new Configuration(List.of("n1", "n2", "n3"), List.of());
    private long nanos;
    private final FastestFollower fastest = new FastestFollower(() -> members, () -> nanos);

    @Test
    void firstToAnswerIsChosenAndTheOtherIsSpare() {
        assertThat(fastest.isSpare(THREE)).isFalse();
        fastest.onAnswer(TWO, 1, 1);
        fastest.onAnswer(THREE, 1, 1);

        assertThat(fastest.get()).isEqualTo(TWO);
        assertThat(fastest.isSpare(TWO)).isFalse();
        assertThat(fastest.isSpare(THREE)).isTrue();
    }

    @Test
    void spareFollowerTakesOverWhenItOvertakesTheChosenOne() {
        fastest.onAnswer(TWO, 1, 1);
        fastest.onAnswer(THREE, 1, 1);
        fastest.onAnswer(THREE, 2, 2);

        assertThat(fastest.get()).isEqualTo(THREE);
    }

    @Test
    void spareFollowerThatCatchesUpWithOneRequestHasNotOvertaken() {
        fastest.onAnswer(TWO, 1, 5);
        fastest.onAnswer(THREE, 1, 6);

        assertThat(fastest.get()).isEqualTo(TWO);
    }

    @Test
    void bothStartAtTheSameTimeAgainAfterTheTenure() {
        fastest.onAnswer(TWO, 1, 1);
        nanos += FastestFollower.TENURE.toNanos() - 1;
        fastest.onAnswer(TWO, 2, 2);
        nanos++;
        assertThat(fastest.get()).isNull();

        fastest.onAnswer(TWO, 3, 3);
        assertThat(fastest.get()).isEqualTo(TWO);
    }

    @Test
    void nobodyIsSpareUnlessOneMemberMakesAMajority() {
        fastest.onAnswer(TWO, 1, 1);
        for (Configuration other : List.of(
                new Configuration(List.of("n1", "n2", "n3", "n4", "n5"), List.of()),
                new Configuration(List.of("n1", "n2", "n3"), List.of("n1", "n3", "n4")),
                new Configuration(List.of("n1", "n3", "n4"), List.of()))) {
            members = other;
            assertThat(fastest.isSpare(THREE)).as("%s", other).isFalse();
        }
    }

    @Test
    void newTermCountsFromTheBeginning() {
        fastest.onAnswer(TWO, 9, 9);
        fastest.reset();
        assertThat(fastest.get()).isNull();

        fastest.onAnswer(THREE, 4, 4);
        assertThat(fastest.get()).isEqualTo(THREE);
    }
}
