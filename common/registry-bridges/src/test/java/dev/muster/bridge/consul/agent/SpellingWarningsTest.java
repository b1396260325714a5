// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SpellingWarningsTest {
    @Test
    void eachWarningAppearsOnceUpToALimit() {
        List<String> log = new ArrayList<>();
        SpellingWarnings warnings = new SpellingWarnings(log::add);

        for (int i = 0; i < 3 * SpellingWarnings.MAX_WARNINGS; i++) {
            warnings.warn("service-" + i / 2, "Adress");
        }

        assertThat(log).hasSize(SpellingWarnings.MAX_WARNINGS).doesNotHaveDuplicates();
        assertThat(log.get(log.size() - 1)).endsWith("further misspellings are not logged");
    }
}
