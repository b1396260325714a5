// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of leases and of the data that depends on them: instances and key sets. Start here:
 * {@link dev.muster.tests.lease.LeaseTest}.
 *
 * <p>{@code MaintenanceTimesTest} has little margin, because it measures the first maintenance of its nodes, whose code
 * is not yet loaded or compiled. With three nodes on two slow CPUs (Xeon, 2.0 GHz), its slowest write took 73 to 164 ms
 * against a limit of 150, and 32 to 107 ms during later maintenances.
 */
@NullMarked
package dev.muster.tests.lease;

import org.jspecify.annotations.NullMarked;
