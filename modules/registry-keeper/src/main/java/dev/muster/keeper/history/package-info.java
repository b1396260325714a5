// SPDX-License-Identifier: Apache-2.0
/**
 * Remembers the releases of each manifest, so that an operator can return to one. Start here:
 * {@link dev.muster.keeper.history.History}.
 */
@NullMarked
package dev.muster.keeper.history;

import org.jspecify.annotations.NullMarked;
