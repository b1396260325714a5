// SPDX-License-Identifier: Apache-2.0
/**
 * Decides about one process of a unit from its start to its exit, and when the next one starts. No clock, threads or I/O.
 * Start here: {@link dev.muster.keeper.unit.lifecycle.UnitProcess}.
 */
@NullMarked
package dev.muster.keeper.unit.lifecycle;

import org.jspecify.annotations.NullMarked;
