// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecentServicesTest {
    @TempDir
    private Path cache;

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void serviceIsForgottenUnlessItIsUsedAgain() {
        try (RecentServices process = of("shop")) {
            process.used("orders");
            process.used("billing");
            now = now.plus(RecentServices.MAX_AGE);
            process.used("orders");
        }

        assertThat(read("shop")).containsExactly("orders");
        assertThat(cache.resolve("default@shop.used/billing")).doesNotExist();
    }

    @Test
    void applicationsThatShareADirectoryHaveTheirOwnServices() {
        try (RecentServices process = of("../shop")) {
            process.used("orders");
            process.used("../outside");
        }

        assertThat(read("../shop")).containsExactly("orders");
        assertThat(read("shop")).isEmpty();
        assertThat(cache.resolve("outside")).doesNotExist();
    }

    @Test
    void unusableDirectoryRemembersNothing() throws IOException {
        Files.createFile(cache.resolve("default@shop.used"));
        try (RecentServices process = of("shop")) {
            process.used("orders");
        }

        assertThat(read("shop")).isEmpty();
    }

    private List<String> read(String application) {
        try (RecentServices next = of(application)) {
            return next.read();
        }
    }

    private RecentServices of(String application) {
        return new RecentServices(Optional.of(cache), "default", application, () -> now);
    }
}
