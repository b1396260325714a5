// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.util.List;

/** A client that knows all nodes and repeats a write until it succeeds. Not thread-safe. */
public interface RetryingWriter extends AutoCloseable {
    /** Creates the usual Java clients of a running cluster. Implementations are records, which reach other processes as JSON. */
    interface Factory {
        /** Creates a client with its own connections, which writes the instance with this id. */
        RetryingWriter create(String id) throws Exception;

        /** Jars that replace those of the benchmark in the process of the clients. */
        default List<String> jars() {
            return List.of();
        }
    }

    /** Repeats the write until it is acknowledged. Throws if the registry is full or the thread is interrupted. */
    void write(byte[] payload) throws InterruptedException;

    @Override
    void close();
}
