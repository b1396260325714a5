// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.process.ProcessId;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The point up to which the errors of a process have been reported. Immutable. Part of the unit's file.
 *
 * @param counts the JVM's counters of the reported errors
 * @param jvm the JVM that has these counters; null for the first JVM that a watch finds
 * @param uncounted the numbers of errors that were reported while the JVM's counters were not readable
 * @param log the position in the log
 */
public record ReportedErrorPosition(
        ErrorCounts counts, @Nullable ProcessId jvm, Map<MemoryErrorKind, Long> uncounted, LogPosition log) {
    /** The mark at which no error has been reported. Only log output after the start of the watch is examined. */
    public static final ReportedErrorPosition NONE =
            new ReportedErrorPosition(ErrorCounts.NONE, null, Map.of(), LogPosition.END);

    /** The mark for a process that is about to start. */
    public static ReportedErrorPosition atEndOf(Path log) {
        return adopted(ErrorCounts.NONE, log);
    }

    /** The mark for a running process of which only the reported counters are known. */
    public static ReportedErrorPosition adopted(ErrorCounts told, Path log) {
        return new ReportedErrorPosition(told, null, Map.of(), LogPosition.endOf(log));
    }
}
