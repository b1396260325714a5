// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.report.Figure;
import dev.muster.bench.report.Figures;
import java.util.Arrays;
import java.util.LongSummaryStatistics;

/** Counts the acquisitions of one lock from a moment on. Times are those of {@link System#nanoTime}. Not thread-safe. */
final class Wins {
    private final long start;
    private final long[] counts;
    /** When each contender won last, or the start. */
    private final long[] lastWins;

    private int winners;
    private long acquisitions;
    private long handOvers;
    private long longestWait;
    private long end;

    Wins(int contenders, long start) {
        this.start = start;
        this.end = start;
        this.counts = new long[contenders];
        this.lastWins = new long[contenders];
        Arrays.fill(lastWins, start);
    }

    /** Counts an acquisition, which is a hand-over unless the previous holder was the same contender. */
    void add(int contender, int previousHolder, long now) {
        acquisitions++;
        if (counts[contender]++ == 0) {
            winners++;
        }
        if (contender != previousHolder) {
            handOvers++;
        }
        longestWait = Math.max(longestWait, now - lastWins[contender]);
        lastWins[contender] = now;
    }

    /** Whether all contenders could have won equally often. At other moments a fair lock has a spread, too. */
    boolean isDivisible() {
        return acquisitions % counts.length == 0;
    }

    boolean haveAllWon() {
        return winners == counts.length;
    }

    /** Ends the count. The waits that have not ended count up to now, so that a contender that starves is noticed. */
    void end(long now) {
        end = now;
        for (long lastWin : lastWins) {
            longestWait = Math.max(longestWait, now - lastWin);
        }
    }

    long handOvers() {
        return handOvers;
    }

    /** The figures from the start to the {@link #end}. */
    Figures figures() {
        double seconds = (end - start) / 1e9;
        LongSummaryStatistics wins = Arrays.stream(counts).summaryStatistics();
        double spread = wins.getMin() == 0 ? 100 : 100.0 * (wins.getMax() - wins.getMin()) / wins.getMax();
        return Figures.of(Figure.HAND_OVERS_PER_SECOND, handOvers / seconds)
                .and(Figure.ACQUISITIONS_PER_SECOND, acquisitions / seconds)
                .and(Figure.SPREAD_PERCENT, spread)
                .and(Figure.LONGEST_MILLIS, longestWait / 1e6);
    }
}
