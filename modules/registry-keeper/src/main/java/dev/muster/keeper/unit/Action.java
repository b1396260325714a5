// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

/** An action that the keeper executes for a unit. Immutable. */
public sealed interface Action {
    /**
     * Append an incident to the journal before executing any later action.
     *
     * @param type the type of the incident
     * @param start the number of the start that the incident belongs to; the unit's name and this number form the
     *     incident's id
     * @param text a description for operators
     */
    record RecordIncident(IncidentType type, long start, String text) implements Action {}

    /**
     * Start the process. The keeper reports the result with {@link UnitStateMachine#started} or {@link
     * UnitStateMachine#startFailed}.
     */
    record Start(long number) implements Action {}

    /** Register the unit as UP or as DOWN. */
    record Register(boolean up) implements Action {}

    /** Set the unit's registration to DRAINING. */
    record Drain() implements Action {}

    /** Deregister the unit. */
    record Deregister() implements Action {}

    /** Ask the process to end. */
    record Stop() implements Action {}

    /** Kill the process and all processes that it started. */
    record Kill() implements Action {}

    /** Write a thread dump if the process is a JVM, then kill it like {@link Kill}. */
    record DumpAndKill() implements Action {}
}
