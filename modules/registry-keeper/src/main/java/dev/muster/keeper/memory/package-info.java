// SPDX-License-Identifier: Apache-2.0
/**
 * Detects memory errors of other JVMs, calculates larger memory sizes, and controls the replacement of an instance.
 * Start here: {@link dev.muster.keeper.memory.MemoryWatch}, {@link dev.muster.keeper.memory.MemorySizing} and {@link
 * dev.muster.keeper.memory.Replacement}.
 */
@NullMarked
package dev.muster.keeper.memory;

import org.jspecify.annotations.NullMarked;
