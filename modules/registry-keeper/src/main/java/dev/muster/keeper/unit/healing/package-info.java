// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a memory error starts a replacement, and with which size. No clock, threads or I/O.
 * Start here: {@link dev.muster.keeper.unit.healing.MemoryHealing}.
 */
@NullMarked
package dev.muster.keeper.unit.healing;

import org.jspecify.annotations.NullMarked;
