// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.reserved.IncidentType;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** What the keeper has to do for a unit, after it has stored the decision. */
public sealed interface Action {
    /**
     * Append an incident to the journal.
     *
     * @param name follows the unit in the incident's id: the number of a start, or the name of a bundle
     * @param fields facts for programs
     */
    record RecordIncident(IncidentType type, String name, String text, Map<String, String> fields) implements Action {
        public RecordIncident(IncidentType type, String name, String text) {
            this(type, name, text, Map.of());
        }
    }

    /**
     * Write the bundle of a process.
     *
     * @param facts for the description of the bundle
     * @param done receives what the bundle shows, on the event loop
     */
    record Diagnose(
            UnitProcess process,
            String name,
            Map<String, String> facts,
            Optional<UnitProcess> successor,
            Consumer<String> done)
            implements Action {}

    /** Keep the last lines of the program that has made a deployment fail, before another process writes to the log. */
    record QuoteLog() implements Action {}

    /** Do something with one process. */
    record OnProcess(Step step, UnitProcess process) implements Action {}

    /** What can be done with a process. */
    enum Step {
        /** Report the result with {@code UnitStateMachine#started} or {@code UnitStateMachine#startFailed}. */
        START,
        /** This and the next three steps describe the one instance of the unit by this process. */
        LIST_UP,
        LIST_DOWN,
        LIST_DRAINING,
        DEREGISTER,

        /** Ask it to end, and then the processes that it leaves behind. */
        STOP,
        /** Kill it with all processes that it has started. */
        KILL,
        /** Save the threads of a JVM, then {@link #KILL}. */
        DUMP_AND_KILL
    }
}
