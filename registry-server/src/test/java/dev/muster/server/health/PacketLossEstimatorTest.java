// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PacketLossEstimatorTest {
    private final PacketLossEstimator roundTrips = new PacketLossEstimator();

    @Test
    void packetsThatAreSentAgainMakeAnswersLate() {
        assertThat(roundTrips.late()).isZero();
        for (int i = 0; i < PacketLossEstimator.CAPACITY; i++) {
            add(i % 2 == 0 ? 2 : 203);
        }
        assertThat(roundTrips.late()).isEqualTo(PacketLossEstimator.CAPACITY / 2);
    }

    @Test
    void longWayIsNoLoss() {
        for (int i = 0; i < PacketLossEstimator.CAPACITY; i++) {
            add(300 + i);
        }
        assertThat(roundTrips.late()).isZero();
    }

    @Test
    void onlyTheNewestCount() {
        add(2);
        add(500);
        for (int i = 0; i < PacketLossEstimator.CAPACITY; i++) {
            add(2);
        }
        assertThat(roundTrips.late()).isZero();
    }

    private void add(int millis) {
        roundTrips.add(Duration.ofMillis(millis));
    }
}
