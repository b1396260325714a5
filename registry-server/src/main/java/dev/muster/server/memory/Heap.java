// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/**
 * A measurement of the heap of a node. Immutable.
 *
 * @param maxBytes the size to which it may grow
 * @param usedBytes what long-lived objects took after their last collection; 0 before the first one
 */
public record Heap(long maxBytes, long usedBytes) {
    /** Measures the heap of this JVM. Its current use would say little, because that includes garbage. */
    public static Heap measure() {
        long used = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            // Only the pools for long-lived objects support this threshold.
            if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()) {
                MemoryUsage collected = pool.getCollectionUsage();
                used += collected == null
                        ? 0
                        : Math.min(collected.getUsed(), pool.getUsage().getUsed());
            }
        }
        return new Heap(Runtime.getRuntime().maxMemory(), used);
    }
}
