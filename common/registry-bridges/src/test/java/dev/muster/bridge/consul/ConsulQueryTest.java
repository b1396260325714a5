// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsulQueryTest {
    @ParameterizedTest
    @CsvSource({
        "120000ms, PT2M",
        "0.5s, PT0.5S",
        "1.5m, PT90S",
        "1m0.25s, PT60.25S",
        "500us, PT0.001S",
        "+5s, PT5S",
        "1h, PT10M",
        "'', PT5M",
        "0, PT5M",
        "0s, PT5M",
        "-5s, PT5M"
    })
    void theWaitIsADurationOfGo(String text, Duration expected) {
        assertThat(ConsulQuery.duration(text)).isEqualTo(expected);
    }
}
