// SPDX-License-Identifier: Apache-2.0
/**
 * Health checks of units, and the number of failures after which a unit counts as failed. Start here: {@link
 * dev.muster.keeper.probe.Prober}.
 */
@NullMarked
package dev.muster.keeper.probe;

import org.jspecify.annotations.NullMarked;
