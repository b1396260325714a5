// SPDX-License-Identifier: Apache-2.0
/**
 * The nodes of the simulation: the real services of a node above a simulated log. Start here: {@link
 * dev.muster.testing.simulation.node.SimulatedCluster}.
 */
@NullMarked
package dev.muster.testing.simulation.node;

import org.jspecify.annotations.NullMarked;
