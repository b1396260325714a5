// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReserveSizingTest {
    private ReserveSizing sizing = new ReserveSizing(Duration.ofMinutes(10));
    private long now;
    private long taken;
    private long stock;
    private int requests;

    @Test
    void theStockIsFullWithinSecondsAndNeedsAboutOneRequestAMinute() {
        run(5, 100, Integer.MAX_VALUE);
        for (int second = 0; second < 3_600; second++) {
            assertThat(stock).isBetween(45_000L, 60_000L);
            run(1, 100, Integer.MAX_VALUE);
        }
        assertThat(requests).isBetween(55, 70);
    }

    @Test
    void aLoadAfterAnIdleDayIsCoveredWithinSeconds() {
        run(86_400, 0, Integer.MAX_VALUE);
        run(15, 100, Integer.MAX_VALUE);

        assertThat(stock).isGreaterThan(48_000);
    }

    @Test
    void anOutageThatEmptiesTheStockKeepsTheMeasuredUse() {
        run(60, 100, Integer.MAX_VALUE);
        run(3_600, 100, 0);

        assertThat(stock).isZero();
        assertThat(sizing.wanted()).isBetween(50_000, 60_000);
    }

    @Test
    void refillsPauseWhileTheyGetLittle() {
        run(60, 100, 1_000);

        assertThat(requests).isBetween(12, 15);
    }

    @Test
    void setsAreBoundedInSizeAndNumber() {
        sizing.measure(new KeyStock.Level(1_000_000_000, 5, ReserveSizing.MAX_SETS - 1), 0);
        assertThat(sizing.wanted()).isEqualTo(ReserveSizing.MAX_SIZE);
        sizing.measure(new KeyStock.Level(1_000_000_000, 5, ReserveSizing.MAX_SETS), 0);
        assertThat(sizing.wanted()).isZero();
    }

    @Test
    void aDefaultReserveIsAtMostTenTimesWhatWasUsed() {
        sizing = new ReserveSizing(null);
        for (int second = 0; second < 70; second++) {
            run(1, 100, Integer.MAX_VALUE);
            assertThat(stock).isLessThanOrEqualTo(Math.max(KeySetSizing.MIN_SIZE, 10 * taken));
        }
        assertThat(stock).isBetween(50_000L, 60_000L);
    }

    @Test
    void aServerBeginsWithAThousandNumbersIfThereIsRoom() {
        assertThat(initialSize(null, Integer.MAX_VALUE)).isEqualTo(1_000);
        assertThat(initialSize(Duration.ofHours(1), Long.MAX_VALUE)).isEqualTo(1_000);
        assertThat(initialSize(null, 10_000_000)).isEqualTo(100);
        assertThat(initialSize(null, 999_999)).isEqualTo(KeySetSizing.MIN_SIZE);
        assertThat(initialSize(Duration.ofMinutes(1), Long.MAX_VALUE)).isEqualTo(KeySetSizing.MIN_SIZE);
    }

    private static int initialSize(Duration reserve, long remaining) {
        ReserveSizing server = new ReserveSizing(reserve);
        server.sizeForServer(BigInteger.valueOf(remaining));
        return server.wanted();
    }

    private void run(int seconds, int perSecond, int largestSet) {
        for (int review = 0; review < 2 * seconds; review++) {
            now += Duration.ofMillis(500).toNanos();
            long used = Math.min(stock, perSecond / 2);
            taken += used;
            stock -= used;
            sizing.measure(new KeyStock.Level(taken, stock, 1), now);
            int wanted = sizing.wanted();
            requests += Integer.signum(wanted);
            stock += Math.min(wanted, largestSet);
            sizing.measure(new KeyStock.Level(taken, stock, 1), now);
            if (wanted > largestSet) {
                sizing.gotLess();
            }
        }
    }
}
