// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.explain;

import dev.muster.reserved.IncidentType;
import dev.muster.server.history.KeeperReport;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Explanation;
import dev.muster.v1.ExplanationReason;
import dev.muster.v1.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Extends the explanation of an instance that is down with the last failed probe that its keeper has reported. Immutable. */
final class ProbeExplanation {
    private static final Set<String> KINDS =
            Set.of(IncidentType.PROCESS_UNREADY.eventKind(), IncidentType.PROCESS_HUNG.eventKind());

    /**
     * The newest keeper report of a failed probe since the instance was last up or removed, by instance id. Reports from before
     * the update to DOWN count too, because a report can arrive before that update.
     */
    private final Map<String, Event> reports = new HashMap<>();

    /** {@code events} are those about the instances of one service, the newest one first. */
    ProbeExplanation(List<Event> events) {
        Set<String> decided = new HashSet<>();
        for (Event event : events) {
            String id = event.getKey().getId();
            if (event.getType() == EventType.EVENT_TYPE_CLIENT && KINDS.contains(event.getKind())) {
                if (decided.add(id)) {
                    reports.put(id, event);
                }
            } else if (outdatesReports(event)) {
                decided.add(id);
            }
        }
    }

    Explanation addTo(Explanation explanation) {
        Event report = reports.get(explanation.getId());
        if (report == null || explanation.getReason() != ExplanationReason.EXPLANATION_REASON_DOWN) {
            return explanation;
        }
        return explanation.toBuilder()
                .setExplanation(
                        explanation.getExplanation() + "; its keeper last reported: " + KeeperReport.cause(report))
                .build();
    }

    private static boolean outdatesReports(Event event) {
        return switch (event.getType()) {
            case EVENT_TYPE_CLIENT, EVENT_TYPE_CLIENT_INTERRUPTED -> KeeperReport.isOutdatedBy(event);
            case EVENT_TYPE_INSTANCE_REGISTERED, EVENT_TYPE_INSTANCE_REPLACED, EVENT_TYPE_INSTANCE_UPDATED ->
                event.getStatus() == Status.STATUS_UP;
            default -> true;
        };
    }
}
