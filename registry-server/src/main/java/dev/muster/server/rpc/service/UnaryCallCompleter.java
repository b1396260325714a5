// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.server.replica.Failures;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes unary calls from futures. Every call ends within its deadline, or within {@link #DEFAULT_DEADLINE} if it has
 * none. Thread-safe.
 *
 * <p>If the result is not available at once, the reply is sent in the executor and not on the apply thread.
 */
public final class UnaryCallCompleter {
    public static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(10);

    private final Executor executor;
    private final Timeouts timeouts;

    public UnaryCallCompleter(Executor executor, Timeouts timeouts) {
        this.executor = executor;
        this.timeouts = timeouts;
    }

    /** Completes a call that changes nothing. */
    public <T> void read(StreamObserver<T> observer, Supplier<CompletableFuture<T>> work) {
        finish(observer, within(start(work)));
    }

    /** Computes an answer after a read barrier. It does so in the executor, because the apply thread may complete the barrier. */
    <T> void readAfter(StreamObserver<T> observer, Supplier<CompletableFuture<Void>> barrier, Supplier<T> answer) {
        read(observer, () -> barrier.get().thenApplyAsync(nothing -> answer.get(), executor));
    }

    /** Completes a write. After the deadline its outcome is unknown. */
    <T> void write(StreamObserver<T> observer, Supplier<CompletableFuture<Result>> work, Function<Result, T> response) {
        finish(observer, within(start(work)).handle((result, failure) -> respond(result, failure, response)));
    }

    /**
     * Completes a call whose work has a time limit of its own, so that no default deadline applies. The reply is sent
     * on the thread that completes the work. If the caller cancels or its deadline passes, the work is cancelled.
     */
    public static <T> void untilCancelled(StreamObserver<T> observer, Supplier<CompletableFuture<T>> work) {
        CompletableFuture<T> answer = start(work);
        ((ServerCallStreamObserver<T>) observer).setOnCancelHandler(() -> answer.cancel(false));
        var _ = answer.whenComplete((value, failure) -> answer(observer, value, failure));
    }

    private <T> void finish(StreamObserver<T> observer, CompletableFuture<T> answer) {
        if (answer.isDone()) {
            var _ = answer.whenComplete((value, failure) -> answer(observer, value, failure));
        } else {
            var _ = answer.whenCompleteAsync((value, failure) -> answer(observer, value, failure), executor);
        }
    }

    private static <T> T respond(@Nullable Result result, @Nullable Throwable failure, Function<Result, T> response) {
        if (result == null) {
            throw failure != null && Failures.unwrap(failure) instanceof TimeoutException
                    ? unknown()
                    : new CompletionException(failure);
        }
        if (result.hasError()) {
            throw new ReplicaException(result.getError());
        }
        return response.apply(result);
    }

    private static ReplicaException unknown() {
        return ReplicaException.of(
                Reason.REASON_UNKNOWN_OUTCOME,
                "the write was not confirmed in time: it may have been executed, or may be executed later; read before you repeat it");
    }

    private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException refusal) {
            return CompletableFuture.failedFuture(refusal);
        }
    }

    private <T> CompletableFuture<T> within(CompletableFuture<T> answer) {
        if (answer.isDone()) {
            return answer;
        }
        return timeouts.limit(answer.copy(), timeLeft());
    }

    /** The time until the deadline of the current call. */
    static Duration timeLeft() {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null
                ? DEFAULT_DEADLINE
                : Duration.ofNanos(Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }

    private static <T> void answer(StreamObserver<T> observer, @Nullable T value, @Nullable Throwable failure) {
        ServerCallStreamObserver<T> call = (ServerCallStreamObserver<T>) observer;
        if (call.isCancelled()) {
            return;
        }
        if (value != null) {
            call.onNext(value);
            call.onCompleted();
        } else {
            call.onError(Statuses.of(failure == null ? new IllegalStateException("no answer") : failure));
        }
    }
}
