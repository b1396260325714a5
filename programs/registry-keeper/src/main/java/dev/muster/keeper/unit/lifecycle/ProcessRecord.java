// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.LogPosition;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.process.ProcessId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of one process of a unit. A unit has two processes during a rolling replacement. Immutable. Part
 * of the unit's file.
 *
 * @param start the number of the start
 * @param slot 0 or 1: selects one of the unit's two logs
 * @param process the process, if its id is known already
 * @param ports the ports of the process, by endpoint name
 * @param claim the token with which the next keeper continues the registration; empty if there is none
 * @param details null in the files of releases up to 0.5.0
 */
public record ProcessRecord(
        long start,
        int slot,
        @Nullable ProcessId process,
        Map<String, Integer> ports,
        String claim,
        @Nullable Details details) {
    /**
     * Placeholder for the digest of the variables if the process was started from a manifest text that a takeover has
     * dropped.
     */
    public static final String OF_ANOTHER_FILE = "another file";

    /**
     * The state that the next keeper needs to adopt a process.
     *
     * @param manifest the manifest that has started it
     * @param sizes the grown sizes that it got
     * @param mark the position up to which memory errors have been handled
     * @param logStart where its output begins; null if that is unknown
     * @param launch distinguishes its pid file from a stale one
     * @param variables the digest of its environment files
     * @param isStillListed whether it is draining, and the registry and the routes have yet to confirm that
     * @param awaitsCalls whether it is stopped only after its open connections have closed
     * @param reported the faults that incidents have reported; null if they are unknown
     * @param programFiles the stamps of the files with which it has started; null if they are unknown
     */
    public record Details(
            Phase phase,
            Manifest.Source manifest,
            Map<MemoryOption, Long> sizes,
            ReportedErrorPosition mark,
            @Nullable LogPosition logStart,
            PidFile.Launch launch,
            @Nullable String variables,
            boolean isStillListed,
            boolean awaitsCalls,
            @Nullable ReportedFaults reported,
            @Nullable Map<String, String> programFiles) {}

    public ProcessRecord withSlot(int other) {
        return new ProcessRecord(start, other, process, ports, claim, details);
    }
}
