// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class StableOutputTest {
    @Test
    void rowsMayDifferOnlyInTimesAndVaryingColumns() {
        assertThat(differences("a\t7\t2026-01-01T00:00:00Z", "a\t8\t2027-01-01T00:00:00.5Z"))
                .isEmpty();
        assertThat(List.of("b\t7", "a\t7\t", "a", "a\t7\na\t7", ""))
                .allSatisfy(now -> assertThat(differences("a\t7", now)).hasSize(1));
    }

    @Test
    void jsonMayGetFieldsButKeepsValuesAndTypes() {
        String recorded = "{id: 'a', revision: '7'}";

        assertThat(differences(recorded, "{zone: 'z', id: 'a', revision: '8'}")).isEmpty();
        assertThat(List.of("{id: 'b', revision: '7'}", "{id: 'a', revision: 7}", "{id: 'a'}"))
                .allSatisfy(now -> assertThat(differences(recorded, now)).hasSize(1));
    }

    private static List<String> differences(String recorded, String now) {
        return StableOutput.differences(StableOutput.of(recorded, List.of("2")), StableOutput.of(now, List.of("2")));
    }
}
