// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.EventType;
import dev.muster.client.RegistryEvent;
import dev.muster.v1.Event;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EventMapperTest {
    @ParameterizedTest
    @CsvSource({"9999, ZONE_LOST, ZONE_LOST", "9999, '', 9999", "0, '', UNSPECIFIED"})
    void typeWithoutAConstantIsUnknownAndNamedInTheKind(int number, String sent, String kind) {
        RegistryEvent event = EventMapper.event(
                Event.newBuilder().setTypeValue(number).setKind(sent).build());

        assertThat(event.type()).isEqualTo(EventType.UNKNOWN);
        assertThat(event.kind()).isEqualTo(kind);
    }
}
