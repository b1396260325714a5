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
    void survivedStackOverflowIsNoUnhealedLeak() {
        IncidentCounts counts = new IncidentCounts();
        for (String reason : List.of("NO_OVERLAP", "NO_HOST_MEMORY")) {
            counts.add(
                    Event.newBuilder()
                            .setType(EventType.EVENT_TYPE_CLIENT)
                            .setKind("memory_error_without_restart")
                            .setCause("orders: text {reason=" + reason + "} [2026-01-31T12:00:00Z orders.m1 journal#1]")
                            .build(),
                    MINUTE);
        }

        assertThat(counts.withinAnHourOf(MINUTE)).isEqualTo(Map.of("memory_unhealed", 1));
    }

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
