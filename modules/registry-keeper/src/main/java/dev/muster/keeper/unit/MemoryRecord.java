// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import com.google.gson.annotations.SerializedName;
import dev.muster.keeper.memory.ErrorCounts;
import dev.muster.keeper.memory.MemoryOption;
import java.util.Map;

/**
 * The persistent state of a unit's memory recovery. Immutable. Part of the unit's file.
 *
 * @param sizes minimum sizes in bytes that earlier recoveries found; larger sizes in the manifest take precedence
 * @param restarts the number of replacements since the last quiet period
 * @param reported the counters of the process's errors that have been handled
 */
record MemoryRecord(
        Map<MemoryOption, Long> sizes,
        int restarts,
        @SerializedName("told") ErrorCounts reported) {
    static final MemoryRecord NONE = new MemoryRecord(Map.of(), 0, ErrorCounts.NONE);
}
