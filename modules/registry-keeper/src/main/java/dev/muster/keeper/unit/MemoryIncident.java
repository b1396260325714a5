// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.memory.MemoryGrowth.Grown;
import dev.muster.keeper.process.ProcessId;
import java.util.Map;

/**
 * One memory error with its recovery, from the BEFORE incident to the AFTER incident, and the texts of both. Immutable.
 *
 * @param bundle the name of the diagnostics bundle and the suffix of the incident's id
 * @param detected the error
 * @param growth the new memory size of the unit
 * @param serial whether the unit is stopped before it starts again, so that there is no second process
 */
record MemoryIncident(String bundle, JvmMemoryMonitor.DetectedError detected, Grown growth, boolean serial) {
    /** The text of the BEFORE incident, with the number of this replacement, their maximum, and the method. */
    String announcement(int number, int max, String method) {
        String site = detected.error().site().map(at -> " in " + at).orElse("");
        return detected.error().kind() + site + " (pid " + detected.process().pid() + "); " + newSize() + " instead of "
                + oldSize() + ", " + number + " of " + max + "; " + method;
    }

    /** The text of the AFTER incident if the recovery succeeded. */
    String success(long pid) {
        return "OK: pid " + pid + " serves with " + newSize() + ", pid "
                + detected.process().pid() + " is gone; bundle " + bundle;
    }

    /** Facts for the description file of the bundle. */
    Map<String, String> facts() {
        return Map.of(
                "kind", detected.error().kind().name(),
                "site", detected.error().site().map(Object::toString).orElse("unknown"),
                "from", oldSize(),
                "to", newSize(),
                "thrown_at", detected.error().thrownAt().toString());
    }

    /** The process that had the error. */
    ProcessId process() {
        return detected.process();
    }

    private String oldSize() {
        return growth.option().option(growth.fromBytes());
    }

    private String newSize() {
        return growth.option().option(growth.toBytes());
    }
}
