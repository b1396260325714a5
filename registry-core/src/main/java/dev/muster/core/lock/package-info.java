// SPDX-License-Identifier: Apache-2.0
/** The part of the state that belongs to locks: who holds them for how long, and the budget for their events. */
@NullMarked
package dev.muster.core.lock;

import org.jspecify.annotations.NullMarked;
