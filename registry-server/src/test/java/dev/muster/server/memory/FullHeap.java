// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import dev.muster.memory.CircuitBreaker;
import dev.muster.memory.MemoryBudget;
import dev.muster.memory.MemoryMeter;

/** Reports a heap that is nearly full, whatever is evicted. */
public final class FullHeap implements MemoryMeter {
    private static final long MB = 1 << 20;

    private FullHeap() {}

    /** Opens a circuit breaker for this budget, which stays open. */
    public static void openBreaker(MemoryBudget budget) {
        new CircuitBreaker(new FullHeap(), budget, () -> 0, report -> {}).check();
    }

    @Override
    public Usage heap() {
        return new Usage(220 * MB, 256 * MB);
    }

    @Override
    public Usage direct() {
        return new Usage(0, 256 * MB);
    }

    @Override
    public void collect() {}
}
