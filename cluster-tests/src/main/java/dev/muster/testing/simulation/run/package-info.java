// SPDX-License-Identifier: Apache-2.0
/** Runs of the simulation: the faults that a seed chooses, the verdict on one run, and series of seeds. */
@NullMarked
package dev.muster.testing.simulation.run;

import org.jspecify.annotations.NullMarked;
