// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.util.concurrent.CompletableFuture;

/**
 * Many clients, each with a connection, a session or lease, and an instance of its own. They use the protocol of the system
 * without its client library, because a library has threads for each client. Thread-safe.
 */
public interface Clients extends AutoCloseable {
    /**
     * Registers the instance of a client, or changes it. A client without a connection first connects to its node and continues
     * its session. Completes when a quorum has the write on disk, and fails if the connection is lost. Must not be called again
     * for this client before that.
     *
     * @param client the number of the client, from 0; the clients are distributed over all nodes
     */
    CompletableFuture<?> write(int client);

    @Override
    void close();
}
