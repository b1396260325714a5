// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.replacement;

import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryGrowth;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.reserved.IncidentType;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The memory error that has caused a process replacement. Creates the incidents that report the start and the outcome
 * of that replacement. Stored in the unit's state file. Immutable.
 *
 * <p>A cache that fills quickly looks like a leak. So a successor with the same heap size starts at once, but gets the
 * calls only when the live data of the old process has reached 88% of its heap, or the old process fails. If that does
 * not happen within three minutes, the successor is stopped.
 *
 * @param name the name of the diagnostic bundle, and the end of the incident's id
 * @param option the JVM memory option whose size was too small; the heap if the process has exceeded its memory limit
 * @param facts the details of the error, which go into the description of the diagnostic bundle
 */
public record MemoryIncident(String name, MemoryOption option, Map<String, String> facts) implements ReplacementCause {
    private static final String THROWN_AT = "thrown_at";
    private static final String OUTCOME = "outcome";
    private static final String TENTATIVE = "tentative";

    /** Creates the incident for a memory error. {@code growth} is empty if the successor gets the same memory size. */
    public static MemoryIncident of(String name, MemoryError error, Optional<MemoryGrowth.Grown> growth) {
        Map<String, String> facts = new TreeMap<>(error.facts());
        growth.ifPresent(next -> {
            facts.put("from", next.option().option(next.fromBytes()));
            facts.put("to", next.option().option(next.toBytes()));
        });
        if (growth.isEmpty() && error.mayLevelOff()) {
            facts.put(TENTATIVE, "true");
        }
        return new MemoryIncident(name, growth.map(MemoryGrowth.Grown::option).orElse(MemoryOption.HEAP), facts);
    }

    /**
     * Whether the suspected leak is still unconfirmed, so that the successor stays on standby. The data may be just a
     * cache that fits into the heap, and switching would not help then, because the cache would fill the successor in
     * the same way. The successor is started anyway, because starting it only after the confirmation could be too late.
     */
    public boolean isTentative() {
        return facts.containsKey(TENTATIVE);
    }

    public Action begun(String text, Map<String, String> fields) {
        return new Action.RecordIncident(IncidentType.MEMORY_ERROR_WITH_RESTART_BEFORE, name, text, fields);
    }

    /**
     * Returns the incident updated for a further error. An error that confirms the leak ends the tentative state. If
     * the incident began with an early detection, before any error was thrown, the first heap error that is actually
     * thrown adds when and where it occurred.
     */
    MemoryIncident followedBy(MemoryError error) {
        if (isTentative() && (error.isExhaustion() || (error.early() && !error.mayLevelOff()))) {
            Map<String, String> certain = new TreeMap<>(facts);
            certain.remove(TENTATIVE);
            return new MemoryIncident(name, option, certain).followedBy(error);
        }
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

    /**
     * The incident for a successful replacement. It names the actual size of the new process, which the operator may
     * have changed.
     */
    Action succeeded(UnitProcess old, UnitProcess next, String diagnosis) {
        return new Action.RecordIncident(
                IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER,
                name,
                "OK: pid " + next.pid() + " serves"
                        + (MemoryErrorKind.LIMIT.name().equals(facts.get("kind"))
                                ? ""
                                : " with "
                                        + next.size(option).map(option::option).orElse("its configured size"))
                        + ", pid " + old.pid() + " is gone; bundle " + name
                        + lateError()
                        + old.failure()
                                .map(end -> "; the end of the old process: " + end)
                                .orElse("")
                        + (diagnosis.isEmpty() ? "" : "; " + diagnosis),
                Map.of(OUTCOME, "replaced"));
    }

    Action unneeded(UnitProcess old) {
        return new Action.RecordIncident(
                IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER,
                name,
                "OK: pid " + old.pid() + " serves on, because its data has levelled off; the new instance is stopped",
                Map.of(OUTCOME, "unneeded"));
    }

    Action failed(String reason) {
        return new Action.RecordIncident(
                IncidentType.MEMORY_ERROR_WITH_RESTART_AFTER, name, "FAILED: " + reason, Map.of(OUTCOME, "failed"));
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
