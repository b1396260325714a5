// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LimitsTest {
    @Test
    void namesTheLimitThatIsTooLow() {
        assertThat(Limits.missing(10_000, 10_000, 10_000)).isNull();
        assertThat(Limits.missing(10_000, 3_096, 28_000))
                .contains("needs 11000 open files and may have 4096", "ulimit");
        assertThat(Limits.missing(10_000, 19_000, 9_999)).contains("there are 9999", "ip_local_port_range");
    }
}
