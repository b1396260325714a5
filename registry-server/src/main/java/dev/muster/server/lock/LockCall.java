// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Stamp;
import java.util.concurrent.CompletableFuture;

/**
 * A call that waits for its answer.
 *
 * @param stamp identifies the caller
 * @param arrival a time of the event loop's clock
 * @param answer is cancelled if the caller has gone
 */
record LockCall<Q, R>(Q request, Stamp stamp, long arrival, CompletableFuture<R> answer) {
    String identity() {
        return stamp.getIdentity();
    }

    /** Begins a command on behalf of the caller. */
    Command.Builder command() {
        return Command.newBuilder().setStamp(stamp);
    }

    void fail(Throwable failure) {
        answer.completeExceptionally(failure);
    }
}
