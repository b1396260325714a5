// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IncidentCountsTest {
    private static final long MINUTE = 60_000;

    @Test
    void historyCountsTheIncidentsOfTheLastHourByKind() {
        FleetHistory history = new FleetHistory(10, 10);
        List<String> kinds = List.of(
                "deployment_failed",
                "memory_error_with_restart_before",
                "memory_error_with_restart_after",
                "memory_error_with_restart_before");
        for (int i = 0; i < kinds.size(); i++) {
            long time = (100 + 10 * i) * MINUTE;
            history.add(
                    Event.newBuilder()
                            .setSequence(i + 1)
                            .setTimeMillis(time)
                            .setType(EventType.EVENT_TYPE_CLIENT)
                            .setKind(kinds.get(i))
                            .build(),
                    time);
        }

        history.advance(160 * MINUTE, 160 * MINUTE);
        assertThat(history.recentIncidents()).isEqualTo(Map.of("failed_deployment", 1, "memory_replacement", 2));
        history.advance(171 * MINUTE, 171 * MINUTE);
        assertThat(history.recentIncidents()).isEqualTo(Map.of("memory_replacement", 1));
    }
}
