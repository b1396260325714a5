// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class IncidentFieldsTest {
    private static final String MARK = " [2027-01-01T00:00:00Z orders.m1 ab12#7]";

    @Test
    void anyValueSurvivesInPrintableAsciiAndStaysOutOfTheText() {
        Map<String, String> fields = Map.of("holder", "a$B.größe} [x] &b=%+", "course", "9:1,0:2;");

        String cause = "orders: text {a=b}" + IncidentFields.format(fields) + MARK;

        assertThat(cause).matches("[ -~]+");
        assertThat(IncidentFields.parse(cause)).isEqualTo(fields);
        assertThat(IncidentCause.parse(cause))
                .isEqualTo(new IncidentCause("orders: text {a=b}", Optional.of("orders.m1")));
    }

    @Test
    void fieldThatDoesNotFitIsLeftOutWhole() {
        String text = IncidentFields.format(Map.of("a", "x".repeat(IncidentFields.MAX_CHARS), "kind", "HEAP"));

        assertThat(text).isEqualTo(" {kind=HEAP}");
        assertThat(IncidentFields.format(Map.of())).isEmpty();
    }
}
