// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.hold;

import java.util.concurrent.CompletableFuture;

/** One attempt to acquire a lock, including the wait, with the lock service or with the legacy protocol. Confined to the event loop. */
public interface Attempt {
    void start();

    /** Returns the hold, or a {@code MusterException}. Cancelling the future aborts the attempt. */
    CompletableFuture<Hold> result();

    /** Completes when the attempt has a result, and has released everything in the registry that is not part of that result. */
    CompletableFuture<Void> ended();

    /** Gives up after a restart of the client. Releases what the attempt may have acquired, also if it has a result. */
    void abort();
}
