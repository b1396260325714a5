// SPDX-License-Identifier: Apache-2.0
/** Virtual time for the simulation: one scheduler, and the processes whose tasks it runs. */
@NullMarked
package dev.muster.testing.simulation.kernel;

import org.jspecify.annotations.NullMarked;
