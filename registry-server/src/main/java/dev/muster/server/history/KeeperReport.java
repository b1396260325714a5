// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.reserved.IncidentCause;
import dev.muster.reserved.IncidentType;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.ExplanationReason;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The meaning of an event with which a keeper reports that the process of an instance has ended. Immutable. */
public record KeeperReport(ExplanationReason reason, String text) {
    private static final Map<String, Effect> BY_KIND = Stream.of(IncidentType.values())
            .collect(Collectors.toUnmodifiableMap(IncidentType::eventKind, KeeperReport::effectOf));

    /** What an event of a client says about the process of its instance. */
    private enum Effect {
        RESTARTING,
        CRASH_LOOP,
        GAVE_UP,
        /** The event reports no exit, and makes an earlier report of an exit outdated. */
        ENDS_REPORT,
        /** The event reports no exit, and leaves an earlier report of an exit valid. */
        KEEPS_REPORT
    }

    /** Interprets an event as a keeper report. Returns null if it is none. */
    public static @Nullable KeeperReport of(Event event) {
        return switch (effectOf(event)) {
            case RESTARTING ->
                new KeeperReport(
                        ExplanationReason.EXPLANATION_REASON_RESTARTING,
                        "its process ended, and its keeper restarts it");
            case CRASH_LOOP ->
                new KeeperReport(
                        ExplanationReason.EXPLANATION_REASON_CRASH_LOOP,
                        "its process ended again, and its keeper waits before it restarts it");
            case GAVE_UP ->
                new KeeperReport(
                        ExplanationReason.EXPLANATION_REASON_GAVE_UP,
                        "its process ended too often, and its keeper rarely restarts it");
            case ENDS_REPORT, KEEPS_REPORT -> null;
        };
    }

    /** Whether this event of a client makes the earlier reports about its instance outdated. */
    public static boolean isOutdatedBy(Event event) {
        return effectOf(event) != Effect.KEEPS_REPORT;
    }

    private static Effect effectOf(Event event) {
        return event.getType() == EventType.EVENT_TYPE_CLIENT
                ? BY_KIND.getOrDefault(event.getKind(), Effect.ENDS_REPORT)
                : Effect.ENDS_REPORT;
    }

    private static Effect effectOf(IncidentType type) {
        return switch (type) {
            case START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE,
                    START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_BEFORE -> Effect.RESTARTING;
            case CRASH_LOOP_BACKOFF -> Effect.CRASH_LOOP;
            case GAVE_UP -> Effect.GAVE_UP;
            case START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_AFTER,
                    START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_AFTER,
                    DEPLOYMENT_SUCCEEDED,
                    PROCESS_READY_AGAIN,
                    NOT_LISTED,
                    INTERRUPTED -> Effect.ENDS_REPORT;
            case PROCESS_PID_IS_NOT_ALIVE,
                    PROCESS_PID_IS_NOT_ALIVE_ADD_TO_RESTART_LIST,
                    PROCESS_HUNG,
                    PROCESS_UNREADY,
                    DEPLOYMENT_STARTED,
                    DEPLOYMENT_FAILED,
                    MEMORY_ERROR_WITH_RESTART_BEFORE,
                    MEMORY_ERROR_WITH_RESTART_AFTER,
                    MEMORY_ERROR_WITHOUT_RESTART,
                    MEMORY_DIAGNOSED,
                    MANIFEST_INVALID,
                    UNRECORDED_PROCESS,
                    ROUTES_KEPT_BACK -> Effect.KEEPS_REPORT;
        };
    }

    /** Returns the cause of a report as human-readable text. */
    public static String cause(Event report) {
        return IncidentCause.parse(report.getCause()).text();
    }
}
