// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HiddenValuesTest {
    private final HiddenValues hidden = new HiddenValues(List.of(
            "prod",
            "1",
            "true",
            "open-sesame",
            "-Xmx1g -Dkey=k3y!",
            "pg://app:hunter2@db/a",
            "first line\nsecond line"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            prod: 1 product is true | <hidden>: 1 product is true
            xopen-sesamex           | x<hidden>x
            args: -Dkey=k3y! -ea    | args: -Dkey=<hidden> -ea
            ?a=first%20line         | ?a=<hidden>
            hunter2 is wrong        | <hidden> is wrong
            at pg://app:hunter2@db/a | at <hidden>
            second line             | <hidden>
            """)
    void hidesValuesAndTheirParts(String text, String shown) {
        assertThat(hidden.hideIn(text)).isEqualTo(shown);
    }
}
