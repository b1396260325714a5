// SPDX-License-Identifier: Apache-2.0
package dev.muster.memory;

import java.util.function.LongSupplier;

/**
 * Accounts for the memory of data that a node derives from its whole state and can compute again. That data may use only what the state
 * and the clients leave free, and never causes a client to be refused. A single component owns the data, and reports its size while it
 * grows. Thread-safe.
 */
public final class DerivedDataBudget {
    private final LongSupplier room;
    private final Runnable onRefusal;
    private volatile Runnable drop = () -> {};
    private volatile long bytes;

    DerivedDataBudget(LongSupplier room, Runnable onRefusal) {
        this.room = room;
        this.onRefusal = onRefusal;
    }

    /** Sets the task with which the circuit breaker makes the owner drop the data. The task must not block. */
    public void droppedBy(Runnable task) {
        drop = task;
    }

    /** Sets the size that the data is about to have. Returns false, and changes nothing, if there is no room. */
    public boolean reserve(long totalBytes) {
        if (totalBytes > room.getAsLong()) {
            onRefusal.run();
            return false;
        }
        bytes = totalBytes;
        return true;
    }

    /** Records the size of the data that is retained after a computation, without checking for room. */
    public void keep(long totalBytes) {
        bytes = totalBytes;
    }

    long bytes() {
        return bytes;
    }

    void drop() {
        drop.run();
    }
}
