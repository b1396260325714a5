// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

/** What the {@link CircuitBreaker} has measured. It overrides the estimates of the {@link MemoryBudget}. */
enum Pressure {
    NONE,
    /** Caches, large requests and large answers get no memory. */
    HIGH,
    /** That has not helped. New clients and small requests get only a reserve. */
    CRITICAL
}
