// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeeperRegistrationTest {
    @ParameterizedTest
    @CsvSource({
        "web-1, web-1",
        "web-1.example.org, web-1.example.org",
        "web.1, localhost",
        "7, localhost",
        "a-.b, localhost"
    })
    void everyNameOfAHostCanBeRegistered(String name, String endpoint) {
        var entry = KeeperRegistration.of(new KeeperConfig(
                Path.of("/m"),
                Path.of("/d"),
                Path.of("/a"),
                List.of(),
                name,
                "default",
                Duration.ofSeconds(10),
                1,
                2,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));

        assertThat(entry.id()).isEqualTo(name);
        assertThat(entry.endpoints().get(0).host()).isEqualTo(endpoint);
    }
}
