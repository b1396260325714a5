// SPDX-License-Identifier: Apache-2.0
/**
 * Supervises one unit, and composes the other packages for that. {@link dev.muster.keeper.unit.state.UnitStateMachine} decides
 * without a clock, threads or I/O. Start here: {@link dev.muster.keeper.unit.UnitKeeper}, which executes its decisions.
 */
@NullMarked
package dev.muster.keeper.unit;

import org.jspecify.annotations.NullMarked;
