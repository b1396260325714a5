// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.healing;

import com.google.gson.annotations.SerializedName;
import dev.muster.keeper.memory.ErrorCounts;
import dev.muster.keeper.memory.MemoryOption;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a unit's memory healing. Immutable. Part of the unit's file.
 *
 * @param sizes the grown sizes in bytes
 * @param restarts the replacements in files up to release 0.5.0; otherwise 0
 * @param reported the counts of the handled errors in files up to release 0.5.0; otherwise zeros, because release 0.8.0 requires the field
 * @param bases what the operator had configured when each size first grew; null up to 0.5.0
 * @param replacements the replacements for each size since its last quiet period; null up to 0.5.0
 * @param refused the recent error that has led to no replacement, if there is one
 */
public record MemoryRecord(
        Map<MemoryOption, Long> sizes,
        int restarts,
        @SerializedName("told") ErrorCounts reported,
        @Nullable Map<MemoryOption, GrownSizes.Base> bases,
        @Nullable Map<MemoryOption, Integer> replacements,
        UnhealedMemoryErrors.@Nullable Stored refused) {
    public static final MemoryRecord NONE = new MemoryRecord(Map.of(), 0, ErrorCounts.NONE, Map.of(), Map.of(), null);
}
