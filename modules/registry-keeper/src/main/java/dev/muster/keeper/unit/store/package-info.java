// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the state of a unit on the disk for the next keeper.
 * Start here: {@link dev.muster.keeper.unit.store.UnitFile}.
 */
@NullMarked
package dev.muster.keeper.unit.store;

import org.jspecify.annotations.NullMarked;
