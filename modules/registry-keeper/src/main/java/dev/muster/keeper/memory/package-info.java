// SPDX-License-Identifier: Apache-2.0
/**
 * Detects memory errors of other JVMs, and calculates larger memory sizes. Start here: {@link
 * dev.muster.keeper.memory.MemoryWatch} and {@link dev.muster.keeper.memory.MemorySizing}.
 */
@NullMarked
package dev.muster.keeper.memory;

import org.jspecify.annotations.NullMarked;
