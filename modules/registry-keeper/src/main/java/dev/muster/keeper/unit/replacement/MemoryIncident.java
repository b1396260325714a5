// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.replacement;

import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.reserved.IncidentType;
import java.util.Map;
import java.util.TreeMap;

/**
 * A memory error as the reason of a replacement, with the incidents that report it. Immutable. Part of the unit's file.
 *
 * @param name the name of the bundle, and the end of the incident's id
 * @param option the size that was too small
 * @param facts for the description of the bundle
 */
public record MemoryIncident(String name, MemoryOption option, Map<String, String> facts) implements ReplacementCause {
    private static final String THROWN_AT = "thrown_at";

    public Action begun(String text) {
        return new Action.RecordIncident(IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE, name, text);
    }

    /** After an early detection, takes time and place from the first error that the replacement has not prevented. */
    MemoryIncident followedBy(MemoryError error) {
        if (error.early()
                || error.kind() != MemoryErrorKind.HEAP
                || !isEarly()
                || !"none".equals(facts.get(THROWN_AT))) {
            return this;
        }
        Map<String, String> merged = new TreeMap<>(facts);
        merged.putAll(error.occurrence());
        return new MemoryIncident(name, option, merged);
    }

    /** Names the size that the new process really has, which is the operator's if that has changed meanwhile. */
    Action succeeded(UnitProcess old, UnitProcess next, String diagnosis) {
        return new Action.RecordIncident(
                IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER,
                name,
                "OK: pid " + next.pid() + " serves with "
                        + next.size(option).map(option::option).orElse("its configured size")
                        + ", pid " + old.pid() + " is gone; bundle " + name
                        + lateError()
                        + old.failure()
                                .map(end -> "; the end of the old process: " + end)
                                .orElse("")
                        + (diagnosis.isEmpty() ? "" : "; " + diagnosis));
    }

    Action failed(String reason) {
        return new Action.RecordIncident(IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER, name, "FAILED: " + reason);
    }

    Action interrupted() {
        return new Action.RecordIncident(
                IncidentType.INTERRUPTED, name, "the unit ended or was stopped before the outcome was known");
    }

    private boolean isEarly() {
        return Boolean.parseBoolean(facts.get("early"));
    }

    private String lateError() {
        String time = facts.getOrDefault(THROWN_AT, "none");
        return isEarly() && !time.equals("none") ? "; the old process still ran out of heap at " + time : "";
    }
}
