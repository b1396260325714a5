// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.ConfirmRequest;
import dev.muster.v1.StatusRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Writes outside the session. A write whose attempt has an unknown outcome is repeated until the request timeout, if
 * that is safe. Thread-safe.
 */
public final class DirectWrites {
    private static final int KEYS_FROM_A_STATUS = 3;

    private final EventLoop loop;
    private final UnaryCalls calls;
    private final Duration timeout;
    private final IdempotencyKeyGenerator keys;

    DirectWrites(EventLoop loop, UnaryCalls calls, Duration timeout, RandomGenerator random) {
        this.loop = loop;
        this.calls = calls;
        this.timeout = timeout;
        this.keys = new IdempotencyKeyGenerator(loop::nanoTime, random);
    }

    /**
     * Writes with an automatic idempotency key. If no node has told a position for it in time, the write is retried only if it was certainly
     * not executed, like {@link #single}.
     */
    <Q, R> CompletableFuture<R> keyed(MethodDescriptor<Q, R> method, Q request) {
        return start(new Write<>(
                method, request, () -> keys.next().map(WriteAttempts::keyed).orElseGet(WriteAttempts::single)));
    }

    /** Sends a request whose second execution changes nothing. */
    public <Q, R> CompletableFuture<R> idempotent(MethodDescriptor<Q, R> method, Q request) {
        return start(new Write<>(method, request, WriteAttempts::idempotent));
    }

    /** Sends a request that is repeated only if it was certainly not executed. */
    public <Q, R> CompletableFuture<R> single(MethodDescriptor<Q, R> method, Q request) {
        return start(new Write<>(method, request, WriteAttempts::single));
    }

    private <Q, R> CompletableFuture<R> start(Write<Q, R> write) {
        loop.execute(write::begin);
        return write.result;
    }

    /** One write with its retries. Confined to the event loop, on which its calls complete. */
    private final class Write<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final Supplier<WriteAttempts> newAttempts;
        private final long deadline = loop.nanoTime() + timeout.toNanos();
        private int newKeys;
        private final CompletableFuture<R> result = new CompletableFuture<>();

        Write(MethodDescriptor<Q, R> method, Q request, Supplier<WriteAttempts> newAttempts) {
            this.method = method;
            this.request = request;
            this.newAttempts = newAttempts;
        }

        void begin() {
            WriteAttempts attempts = newAttempts.get();
            if (attempts.hasKey()) {
                // No need to find a responsive node first: the router moves a keyed write away from a node that hangs.
                if (!result.isDone()) {
                    send(attempts);
                }
                return;
            }
            long halfTime = loop.nanoTime() + (deadline - loop.nanoTime()) / 2;
            // A failure is ignored here. If no node answers, the write itself reports why.
            loop.whenDone(calls.selectAnsweringNode(keys.needsStatus(), halfTime), (status, failure) -> {
                if (status != null) {
                    keys.observe(status);
                }
                if (!result.isDone()) {
                    send(newAttempts.get());
                }
            });
        }

        private void send(WriteAttempts attempts) {
            CompletableFuture<R> call = calls.attemptWrite(method, request, attempts, deadline);
            loop.whenDone(call, (response, failure) -> {
                if (response != null) {
                    keys.observe(response);
                    result.complete(response);
                } else if (failure != null && !result.isDone()) {
                    Throwable outcome = attempts.outcome(failure);
                    if (attempts.hasKey() && Futures.hasReason(outcome, Reason.NOT_RETAINED)) {
                        beginWithNewKey();
                    } else {
                        result.completeExceptionally(outcome);
                    }
                }
            });
            loop.whenDone(result, (response, failure) -> call.cancel(false));
        }

        /**
         * Fetches a newer registry position, and restarts the write with an idempotency key that contains it. This is safe because the
         * registry has refused the old key as too old, so no attempt with that key can be executed. The position first comes from a
         * status request, because the client may be able to reach only followers.
         */
        private void beginWithNewKey() {
            // If the positions from several status responses were too old as well, the answering node lags behind. Then
            // use Confirm, which only the leader answers.
            CompletableFuture<?> position = ++newKeys <= KEYS_FROM_A_STATUS
                    ? calls.read(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), deadline)
                    : calls.read(ClusterGrpc.getConfirmMethod(), ConfirmRequest.getDefaultInstance(), deadline);
            loop.whenDone(position, (newest, failure) -> {
                if (newest != null) {
                    keys.observe(newest);
                    begin();
                } else if (failure != null) {
                    result.completeExceptionally(failure);
                }
            });
        }
    }
}
