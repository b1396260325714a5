// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockRequestTest {
    /** What the registry accepts as the name of a service. */
    private static final String NAME = "[A-Za-z0-9]([A-Za-z0-9._-]{0,126}[A-Za-z0-9])?";

    @Test
    void anyKeyGivesANameThatTheRegistryAccepts() {
        List<String> keys = List.of(
                "",
                "#",
                "..",
                "a..b",
                "a.",
                "-a",
                "Kundin Müller #7 / EU",
                "Kundin Müller #8 / EU",
                "x".repeat(500),
                "x".repeat(501),
                "a\nb",
                "a b");

        List<String> names =
                keys.stream().map(key -> LockRequest.of("billing", key).name()).toList();

        assertThat(names)
                .doesNotHaveDuplicates()
                .allSatisfy(name ->
                        assertThat(name).startsWith("billing.").matches(NAME).doesNotContain(".."));
        assertThat(names.get(6)).startsWith("billing.Kundin-M-ller-7-EU-");
        assertThat(LockRequest.of("billing", "Kundin Müller #7 / EU").name()).isEqualTo(names.get(6));
    }

    @Test
    void keyThatIsANameStaysReadable() {
        assertThat(LockRequest.of("billing", "nightly-report_2.v1").name()).isEqualTo("billing.nightly-report_2.v1");
    }

    @Test
    void impossibleTimesAreRefused() {
        assertThatThrownBy(() -> LockRequest.of("billing").ttl(Duration.ofMillis(999)))
                .hasMessage("ttl: PT0.999S (expected: 1 s to 1 h)");
        assertThatThrownBy(() -> LockRequest.of("billing").maxWait(Duration.ofMillis(-1)))
                .hasMessage("maxWait: PT-0.001S (expected: 0 or more)");
    }
}
