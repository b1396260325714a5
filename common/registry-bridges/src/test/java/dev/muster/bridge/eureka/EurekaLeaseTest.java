// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EurekaLeaseTest {
    @ParameterizedTest
    @CsvSource({"90, 30, 90", "0, 0, 90", "10, 5, 10", "10, 15, 20", "30, 20, 40", "5, 1.5, 5", "2147483647, 30, 3600"})
    void ttlOutlastsTheAnnouncedHeartbeats(int duration, String interval, int ttlSeconds) {
        String posted = "{leaseInfo: {durationInSecs: " + duration + ", renewalIntervalInSecs: " + interval + "}}";

        EurekaLease lease = EurekaLease.of(
                new EurekaJsonReader(JsonParser.parseString(posted).getAsJsonObject()));

        assertThat(lease.ttlMillis()).isEqualTo(ttlSeconds * 1_000);
    }
}
