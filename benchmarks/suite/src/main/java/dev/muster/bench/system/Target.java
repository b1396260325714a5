// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.util.concurrent.CompletableFuture;

/** A client that sends the operations of a workload to one system. Thread-safe. */
public interface Target extends AutoCloseable {
    /** Registers an instance that is removed after the end of its client. Completes when a quorum has it on disk. */
    CompletableFuture<?> register(String service, String id, byte[] payload);

    /** Replaces the data of a registered instance. Completes when a quorum has it on disk. */
    CompletableFuture<?> update(String service, String id, byte[] payload);

    /** Reads one instance, with the strongest consistency that the system offers. */
    CompletableFuture<?> lookupOne(String service, String id);

    /** Reads all instances of a service with their data, like {@link #lookupOne}. Returns their number. */
    CompletableFuture<Integer> lookupService(String service);

    @Override
    void close();
}
