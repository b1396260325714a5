// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.throwable;

import dev.muster.server.Hang;
import dev.muster.server.replica.ReplicaException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Waits for the futures of a replica. */
final class Outcomes {
    private Outcomes() {}

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(Hang.SECONDS, TimeUnit.SECONDS);
    }

    static ReplicaException failureOf(CompletableFuture<?> future) {
        return assertThat(future)
                .failsWithin(Hang.LIMIT)
                .withThrowableThat()
                .extracting(Throwable::getCause, throwable(ReplicaException.class))
                .actual();
    }
}
