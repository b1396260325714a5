// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.util.List;

/**
 * What a {@link MemoryWatch} has found since its previous observation. Immutable.
 *
 * @param jvm what is known about the JVM
 * @param errors the new errors: at most one of each kind
 * @param mark the point from which a later watch continues without repeating these errors
 * @param sizesRefused whether the JVM did not start because of its size options; only at an exit
 */
public record MemoryWatchResult(
        JvmFacts jvm, List<MemoryError> errors, ReportedErrorPosition mark, boolean sizesRefused) {}
