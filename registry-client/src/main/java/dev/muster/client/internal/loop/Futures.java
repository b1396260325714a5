// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Utilities for futures. Stateless. */
public final class Futures {
    private Futures() {}

    /** Returns the original failure, without the wrapper exception that a dependent future puts around it. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Returns whether the original failure is a {@link MusterException} with this reason. */
    public static boolean hasReason(Throwable failure, Reason reason) {
        return unwrap(failure) instanceof MusterException refusal && refusal.reason() == reason;
    }

    /** Completes {@code to} with the result of {@code from}. */
    public static <T> void forward(EventLoop loop, CompletableFuture<T> from, CompletableFuture<T> to) {
        loop.whenDone(from, (value, failure) -> {
            if (value == null) {
                to.completeExceptionally(failure == null ? new IllegalStateException("no value") : failure);
            } else {
                to.complete(value);
            }
        });
    }

    /**
     * Returns a future for the application. It fails with the original exception instead of a
     * {@link CompletionException}, and cancelling it does not cancel the inner future.
     */
    public static <T, R> CompletableFuture<R> forCaller(
            EventLoop loop, CompletableFuture<T> inner, Function<T, R> result) {
        CompletableFuture<R> outer = new CompletableFuture<>();
        loop.whenDone(inner, (value, failure) -> {
            if (value == null) {
                outer.completeExceptionally(failure == null ? new IllegalStateException("no value") : failure);
            } else {
                complete(outer, value, result);
            }
        });
        return outer;
    }

    private static <T, R> void complete(CompletableFuture<R> outer, T value, Function<T, R> result) {
        try {
            outer.complete(result.apply(value));
        } catch (RuntimeException e) {
            outer.completeExceptionally(new MusterException(
                    Reason.INTERNAL,
                    Fate.APPLIED,
                    "the client cannot decode the answer of the registry: " + e.getMessage(),
                    0,
                    e));
        }
    }

    /** Wraps the failure of a call in an exception with the caller's stack trace. */
    public static RuntimeException withCallerStack(Throwable failure) {
        if (failure instanceof MusterException known) {
            return new MusterException(known.reason(), known.fate(), known.detail(), known.incarnation(), known);
        }
        return new IllegalStateException("unexpected failure of a call; please report it", failure);
    }
}
