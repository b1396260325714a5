// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs at most one write of log entries or of a snapshot at a time. Thread-safe.
 *
 * <p>A leader usually sends the next write after the reply to the previous one. It sends one earlier only if the
 * connection broke or the leader changed, while the disk is still busy. In this situation Ratis 3.3.1 has no record of
 * what is durable: it compares new entries with entries that it has not written yet, and its flush index with entries
 * that it is about to truncate. It also closes itself when it writes an entry after the installation of a snapshot that
 * covers the entry.
 */
final class AppendSerializer {
    private final AtomicReference<@Nullable Object> running = new AtomicReference<>();

    /** A write operation. */
    @FunctionalInterface
    interface Write<T> {
        CompletableFuture<T> start() throws IOException;
    }

    /**
     * Starts the write.
     *
     * @throws IOException if another write is running; the leader repeats the request
     */
    <T> CompletableFuture<T> run(Write<T> write) throws IOException {
        Object token = new Object();
        if (!running.compareAndSet(null, token)) {
            throw new IOException("the disk is still writing earlier entries; try again");
        }
        try {
            return write.start().whenComplete((done, failure) -> running.compareAndSet(token, null));
        } catch (IOException | RuntimeException | Error e) {
            running.compareAndSet(token, null);
            throw e;
        }
    }
}
