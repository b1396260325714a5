// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.Message;
import dev.muster.response.ListMessage;
import dev.muster.response.Payload;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.LocalCalls;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Calls the registry for HTTP requests. Thread-safe. */
final class RegistryCalls {
    private final LocalCalls calls;

    RegistryCalls(LocalCalls calls) {
        this.calls = calls;
    }

    /**
     * Calls a method on behalf of the client of an exchange. An error, also one that {@code onResponse} throws, ends the
     * exchange.
     */
    <Q extends Message, R extends Message> void unary(
            MethodDescriptor<Q, R> method, Q request, Exchange exchange, Consumer<R> onResponse) {
        respond(calls.unary(method, request, exchange.caller()), exchange, onResponse);
    }

    /** Like {@link #unary} for a method whose answer has a list of any length. */
    <Q extends Message> void list(
            MethodDescriptor<Q, ?> method, Q request, Exchange exchange, Consumer<ListMessage> onResponse) {
        respond(calls.list(method, request, exchange.caller()), exchange, onResponse);
    }

    /** Like {@link #unary} for a method that may wait for this time. The call ends if the client closes its connection. */
    <Q extends Message, R extends Message> void waiting(
            MethodDescriptor<Q, R> method, Q request, Duration wait, Exchange exchange, Consumer<R> onResponse) {
        CompletableFuture<R> answer = calls.unary(method, request, exchange.caller(), wait);
        exchange.whenCancelled(() -> answer.cancel(false));
        respond(answer, exchange, onResponse);
    }

    private static <R> void respond(CompletableFuture<R> answer, Exchange exchange, Consumer<R> onResponse) {
        var _ = answer.whenComplete((response, failure) -> {
            if (failure != null) {
                exchange.respond(ErrorBody.of(error(exchange, failure)));
                return;
            }
            try {
                onResponse.accept(response);
            } catch (RuntimeException defect) {
                exchange.fail(defect);
            }
        });
    }

    /** Opens a stream of encoded messages on behalf of the client of an exchange. The caller starts it. */
    <Q> ClientCall<Q, Payload> stream(MethodDescriptor<Q, ?> method, Exchange exchange) {
        return calls.encodedCall(method, CallOptions.DEFAULT, exchange.caller());
    }

    /** Returns the error of a call. If a write failed for an unknown reason, it may have been executed. */
    private static Error error(Exchange exchange, Throwable failure) {
        if (ErrorStatus.error(failure).isEmpty()
                && Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED) {
            return Statuses.error(
                    Reason.REASON_UNSUPPORTED,
                    "the leader runs an earlier release, which does not have this call; nothing was executed; upgrade"
                            + " all nodes first");
        }
        return ErrorStatus.error(failure)
                .orElseGet(() -> exchange.method().equals(HttpMethod.GET)
                        ? Statuses.error(Reason.REASON_UNAVAILABLE, "the registry did not answer in time")
                        : Statuses.error(
                                Reason.REASON_UNKNOWN_OUTCOME,
                                "the write was not confirmed in time; it may be executed, now or later"));
    }
}
