// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.config.node.ConfigException;
import dev.muster.config.node.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each bounded setting at its lower limit, and just below it in every unit. */
final class SettingLimitsTest {
    private static final Map<String, Long> BYTES = Map.of("", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30);
    private static final Map<String, Long> MILLIS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    @ParameterizedTest
    @CsvSource({
        "snapshot.bytes, 65536, 64KiB",
        "log.segment, 65536, 64KiB",
        "disk.reserve, 1048576, 1MiB",
        "events.keep-bytes, 1048576, 1MiB"
    })
    void aSizeBelowItsLimitIsRefusedUnlessEarlierReleasesAcceptedIt(String key, long limit, String limitText) {
        EffectiveConfig atLimit = load(key, Long.toString(limit));
        assertThat(atLimit.warnings()).isEmpty();
        BYTES.forEach((unit, bytes) -> {
            String below = (limit - 1) / bytes + unit;
            if (bytes <= limit) {
                assertRefused(key, below);
                return;
            }
            EffectiveConfig raised = load(key, below);
            assertThat(raised.config()).as(below).isEqualTo(atLimit.config());
            assertThat(raised.settings()).contains(new Setting(key, limitText, "--" + key));
            assertThat(raised.warnings())
                    .singleElement()
                    .asString()
                    .startsWith(key + ": " + below + " is below the limit, so " + limitText + " is used (expected: ");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "election.timeout, 100",
        "snapshot.interval, 1000",
        "events.keep-age, 60000",
        "expiry.window, 1000",
        "expiry.hold, 1000"
    })
    void aDurationBelowItsLimitIsRefused(String key, long limit) {
        assertThat(load(key, limit + "ms").settings()).contains(new Setting(key, limit + "ms", "--" + key));
        MILLIS.forEach((unit, millis) -> assertRefused(key, (limit - 1) / millis + unit));
    }

    @ParameterizedTest
    @CsvSource({
        "limit.requests, 10",
        "snapshot.entries, 100",
        "events.keep-count, 1000",
        "expiry.budget-percent, 1",
        "expiry.min-instances, 1"
    })
    void aNumberBelowItsLimitIsRefused(String key, int limit) {
        assertThat(load(key, Integer.toString(limit)).warnings()).isEmpty();
        assertRefused(key, Integer.toString(limit - 1));
    }

    @Test
    void durationsAreWrittenAsInOptionsOfCommands() {
        assertThat(load("events.keep-age", "7d").config())
                .isEqualTo(load("events.keep-age", Duration.ofDays(7).toHours() + "h")
                        .config());
        assertThat(load("expiry.hold", "1h30m").config())
                .isEqualTo(load("expiry.hold", "90m").config());
    }

    private static void assertRefused(String key, String text) {
        assertThatThrownBy(() -> load(key, text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key + ": " + text + " (expected: ");
    }

    private static EffectiveConfig load(String key, String text) {
        return ServerConfigLoader.load(
                List.of("--node=n1", "--data=/d", "--peers=n1=127.0.0.1:7440", "--" + key + "=" + text), Map.of());
    }
}
