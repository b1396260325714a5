// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.process.ProcessId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of one process of a unit. A unit has two processes during a rolling replacement. Immutable. Part
 * of the unit's file.
 *
 * @param start the number of the start
 * @param slot 0 or 1: selects one of the unit's two instance names
 * @param process the process, if its id is known already
 * @param ports the ports of the process, by endpoint name
 * @param claim the claim to the registration; empty if there is none
 */
record ProcessRecord(long start, int slot, @Nullable ProcessId process, Map<String, Integer> ports, String claim) {}
