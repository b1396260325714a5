// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated log of the simulation: a small Raft in memory with the default timeouts of a real node. Start here: {@link
 * dev.muster.testing.simulation.log.SimulatedLog}. It produces the histories that the services of a node have to cope with, and proves
 * nothing about Ratis or disks. The members never change.
 */
@NullMarked
package dev.muster.testing.simulation.log;

import org.jspecify.annotations.NullMarked;
