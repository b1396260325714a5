// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.check.CheckProblem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProbeTlsTest {
    @ParameterizedTest
    @CsvSource({
        "My_Api.test, my_api.TEST, true",
        "*.shop.test, my_api.shop.test, true",
        "*.shop.test, a.b.shop.test, false",
        "*.shop.test, shop.test, false",
        "*.test, my_api.test, false",
        "*, my_api, false",
        "my*.shop.test, my_api.shop.test, false",
        "api.test, my_api.test, false"
    })
    void wildcardStandsForOneWholeLabel(String inCertificate, String name, boolean matches) {
        assertThat(ProbeTls.matches(inCertificate, name)).isEqualTo(matches);
    }

    @Test
    void wordsOfATargetBecomeOneShortLine() {
        assertThat(new ProbeOutcome.Failed(CheckProblem.CERTIFICATE, "a\nb\u001b[2J" + "c".repeat(1_000)).detail())
                .startsWith("a?b?[2Jc")
                .hasSize(300);
    }
}
