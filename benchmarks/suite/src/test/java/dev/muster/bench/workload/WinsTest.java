// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.muster.bench.report.Figure;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WinsTest {
    private static final long START = -7_000_000_000L;
    private static final long STEP = 100_000_000;

    @Test
    void contendersThatTakeTurnsHaveNoSpread() {
        assertThat(figures(3, 0, 1, 2, 0, 1, 2))
                .containsExactly(
                        entry(Figure.HAND_OVERS_PER_SECOND, 10.0),
                        entry(Figure.ACQUISITIONS_PER_SECOND, 10.0),
                        entry(Figure.SPREAD_PERCENT, 0.0),
                        entry(Figure.LONGEST_MILLIS, 300.0));
    }

    @Test
    void acquisitionByTheLastHolderIsNoHandOver() {
        assertThat(figures(2, 0, 0, 0, 1, 0))
                .containsEntry(Figure.HAND_OVERS_PER_SECOND, 6.0)
                .containsEntry(Figure.ACQUISITIONS_PER_SECOND, 10.0);
    }

    @Test
    void spreadComparesTheFewestWinsWithTheMost() {
        assertThat(figures(3, 0, 1, 2, 0, 1, 0, 1, 0)).containsEntry(Figure.SPREAD_PERCENT, 75.0);
    }

    @Test
    void waitThatHasNotEndedCounts() {
        assertThat(figures(3, 2, 0, 1, 0, 1, 0)).containsEntry(Figure.LONGEST_MILLIS, 500.0);
    }

    @Test
    void contenderThatNeverWonHasWaitedAllTheTime() {
        assertThat(figures(3, 0, 1, 0, 1))
                .containsEntry(Figure.SPREAD_PERCENT, 100.0)
                .containsEntry(Figure.LONGEST_MILLIS, 400.0);
    }

    @Test
    void lockThatNobodyGotIsNotFair() {
        Wins wins = new Wins(2, START);
        wins.end(START + STEP);

        assertThat(wins.figures().all())
                .containsEntry(Figure.HAND_OVERS_PER_SECOND, 0.0)
                .containsEntry(Figure.SPREAD_PERCENT, 100.0);
    }

    @Test
    void isDivisibleAtMultiplesOfTheContenders() {
        assertThat(wins(3, 0, 1).isDivisible()).isFalse();
        assertThat(wins(3, 0, 1, 0).isDivisible()).isTrue();
        assertThat(wins(3, 0, 1, 0, 2).isDivisible()).isFalse();
    }

    @Test
    void allHaveWonOnlyAfterTheFirstWinOfTheLast() {
        assertThat(wins(3, 0, 1, 0, 1).haveAllWon()).isFalse();
        assertThat(wins(3, 0, 1, 0, 2).haveAllWon()).isTrue();
    }

    private static Map<Figure, Double> figures(int contenders, int... winners) {
        return wins(contenders, winners).figures().all();
    }

    /** One acquisition every 100 ms. The count ends with the last. */
    private static Wins wins(int contenders, int... winners) {
        Wins wins = new Wins(contenders, START);
        for (int i = 0; i < winners.length; i++) {
            wins.add(winners[i], i == 0 ? Holders.NOBODY : winners[i - 1], START + (i + 1) * STEP);
        }
        wins.end(START + winners.length * STEP);
        return wins;
    }
}
