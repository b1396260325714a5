// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupNamesTest {
    @ParameterizedTest
    @CsvSource({"alpha, alpha-", "Alpha.Example.COM, alpha-example-com-", "_, ''"})
    void idIsValidWhateverTheHostIsCalled(String host, String prefix) {
        assertThat(BackupNames.idPrefix(host)).isEqualTo(prefix);
    }
}
