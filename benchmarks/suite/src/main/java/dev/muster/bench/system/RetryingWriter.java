// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

/** A client that knows all nodes and repeats a write until it succeeds. Not thread-safe. */
public interface RetryingWriter extends AutoCloseable {
    /** Repeats the write until it is acknowledged. Throws if the registry is full or the thread is interrupted. */
    void write(byte[] payload) throws InterruptedException;

    @Override
    void close();
}
