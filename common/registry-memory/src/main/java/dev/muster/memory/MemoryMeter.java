// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

/** Measures the memory of the process for the {@link CircuitBreaker}. */
public interface MemoryMeter {
    /** The use of one kind of memory, and the size at which allocations fail. */
    record Usage(long usedBytes, long limitBytes) {}

    /** What has survived the last garbage collection. That includes old garbage, except after {@link #collect}. */
    Usage heap();

    /** The buffers outside of the heap. */
    Usage direct();

    /** Collects the garbage of the whole heap, and returns when that is done. */
    void collect();
}
