// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Helpers for exceptions of futures. Stateless. */
public final class Failures {
    private Failures() {}

    /** Returns the exception inside the wrappers that {@link java.util.concurrent.CompletableFuture} adds. */
    public static Throwable unwrap(Throwable failure) {
        return (failure instanceof CompletionException || failure instanceof ExecutionException)
                        && failure.getCause() != null
                ? unwrap(failure.getCause())
                : failure;
    }
}
