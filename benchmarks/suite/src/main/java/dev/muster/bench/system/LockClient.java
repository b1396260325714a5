// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

/** A client with a connection of its own that acquires locks. Thread-safe. */
public interface LockClient extends AutoCloseable {
    /** Creates a contender for a lock. Contenders of one client compete like those of different clients. */
    Contender contender(String lock);

    @Override
    void close();

    /** Acquires one lock, again and again. Confined to one thread. */
    interface Contender {
        /** Waits for the lock. Throws if the thread is interrupted. */
        Grant acquire() throws Exception;
    }

    /**
     * An acquired lock.
     *
     * @param token must be higher than the token of each earlier grant of this lock
     * @param release releases the lock, and waits for the answer
     */
    record Grant(long token, AutoCloseable release) {}
}
