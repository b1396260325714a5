// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the process of a unit, with or without overlap. No clock, threads or I/O.
 * Start here: {@link dev.muster.keeper.unit.replacement.UnitProcesses}.
 */
@NullMarked
package dev.muster.keeper.unit.replacement;

import org.jspecify.annotations.NullMarked;
