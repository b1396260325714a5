// SPDX-License-Identifier: Apache-2.0
/**
 * What concerns several units of a host: their table, the order of their deployments, and the shutdown. Start here:
 * {@link dev.muster.keeper.rollout.Rollout}.
 */
@NullMarked
package dev.muster.keeper.rollout;

import org.jspecify.annotations.NullMarked;
