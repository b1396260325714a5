// SPDX-License-Identifier: Apache-2.0
/**
 * Brings a new manifest of one unit into force, or returns to the former one. No clock, threads or I/O.
 * Start here: {@link dev.muster.keeper.unit.deployment.Deployment}.
 */
@NullMarked
package dev.muster.keeper.unit.deployment;

import org.jspecify.annotations.NullMarked;
