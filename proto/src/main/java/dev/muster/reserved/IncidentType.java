// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The types of the incidents that keepers report. Journals store the names, so a name never changes. */
public enum IncidentType {
    /** A service ended, and the keeper is about to restart it. One AFTER or INTERRUPTED incident follows. */
    START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE,
    /** The outcome of the restart. */
    START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_AFTER,
    /** The process of a technical unit ended. */
    PROCESS_PID_IS_NOT_ALIVE,
    /** The keeper is going to restart this technical unit, because it should be running. */
    PROCESS_PID_IS_NOT_ALIVE_ADD_TO_RESTART_LIST,
    /** The keeper is about to restart a technical unit. One AFTER or INTERRUPTED incident follows. */
    START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_BEFORE,
    /** The outcome of the restart. */
    START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_AFTER,
    /** The process runs but does not respond. */
    PROCESS_HUNG,
    /** The process ended again so soon that the keeper delays the next start. */
    CRASH_LOOP_BACKOFF,
    /** The restart budget is used up. The keeper retries at long intervals from now on. */
    GAVE_UP,
    /** A process has run out of memory or is about to, and the keeper replaces it. One AFTER or INTERRUPTED incident follows. */
    MEMORY_ERROR_WITH_RESTART_BEFORE,
    /** The outcome of the replacement. */
    MEMORY_ERROR_WITH_RESTART_AFTER,
    /** A process has run out of memory or is about to, and is not replaced. The text contains the reason. */
    MEMORY_ERROR_WITHOUT_RESTART,
    /**
     * The result of analysing a memory error: the classes that take the most memory, or the field that most likely leaks according to the
     * heap dump.
     */
    MEMORY_DIAGNOSED,
    /** The configuration check of a proxy rejected new routes. The previous routes stay in effect. */
    ROUTES_KEPT_BACK,
    /** A unit is not registered, because another host has registered its id or the registry rejected it. */
    NOT_LISTED,
    /** The process has failed its readiness probe for some time. The text says how. */
    PROCESS_UNREADY,
    /** A process that was reported as not ready passes its probe again. */
    PROCESS_READY_AGAIN,
    /** An operator replaces the process of a unit. One of the next two incidents follows. */
    DEPLOYMENT_STARTED,
    /** The new process serves, and the old one has ended. */
    DEPLOYMENT_SUCCEEDED,
    /** The unit keeps its former manifest. */
    DEPLOYMENT_FAILED,
    /** When the keeper started, the manifest file of a known unit was invalid. The unit keeps its last good manifest. */
    MANIFEST_INVALID,
    /** The keeper stops a process that the previous keeper process started but could not record on disk. */
    UNRECORDED_PROCESS,
    /** The keeper ended between a BEFORE incident and its AFTER incident. */
    INTERRUPTED;

    /** The type with this name; empty if a later release wrote the name. */
    public static Optional<IncidentType> of(String name) {
        return Arrays.stream(values()).filter(type -> type.name().equals(name)).findFirst();
    }

    /** The kind of the event in the registry's event log. */
    public String eventKind() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether an {@linkplain #isOutcome outcome} has to follow. */
    public boolean isBefore() {
        return this == START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_BEFORE
                || this == START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_BEFORE
                || this == MEMORY_ERROR_WITH_RESTART_BEFORE
                || this == DEPLOYMENT_STARTED;
    }

    /** Whether this type completes a BEFORE incident. */
    public boolean isOutcome() {
        return this == START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_AFTER
                || this == START_TECHNICAL_PROCESSES_STOPPED_OUTSIDE_MUSTER_AFTER
                || this == MEMORY_ERROR_WITH_RESTART_AFTER
                || this == DEPLOYMENT_SUCCEEDED
                || this == DEPLOYMENT_FAILED
                || this == INTERRUPTED;
    }
}
