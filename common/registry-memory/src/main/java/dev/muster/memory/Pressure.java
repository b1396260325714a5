// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

/** The memory pressure that the {@link CircuitBreaker} has measured. It overrides the estimates of the {@link MemoryBudget}. */
enum Pressure {
    NONE,
    /** Caches, large requests and large answers get no memory. */
    HIGH,
    /**
     * The heap is nearly exhausted. In addition to the limits of {@link #HIGH}, new clients and small requests get only
     * a reserve.
     */
    CRITICAL
}
