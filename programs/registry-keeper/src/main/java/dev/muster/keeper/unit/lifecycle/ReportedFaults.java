// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The faults that incidents have reported for a process that may keep running. Immutable. Part of the unit's file.
 *
 * @param memoryIncident the name of the incident of its last memory error that led to no replacement. A minor error
 *     does not replace the incident of a recent out-of-memory error, which may still cause a failure
 * @param unreadySince when it became unready, in epoch milliseconds; null unless a recovery is still to be reported
 */
public record ReportedFaults(
        @Nullable String memoryIncident, @Nullable Long unreadySince) {
    static final ReportedFaults NONE = new ReportedFaults(null, null);

    public ReportedFaults withMemoryIncident(String name) {
        return new ReportedFaults(name, unreadySince);
    }

    /**
     * Records when the process became unready. An earlier time is kept, because a restarted keeper resets the start of
     * each phase.
     */
    ReportedFaults unready(Instant since) {
        return unreadySince == null ? new ReportedFaults(memoryIncident, since.toEpochMilli()) : this;
    }

    ReportedFaults recovered() {
        return new ReportedFaults(memoryIncident, null);
    }
}
