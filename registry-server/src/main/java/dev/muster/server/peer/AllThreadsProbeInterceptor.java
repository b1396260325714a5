// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.server.task.Platform;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.time.Duration;

/**
 * Delays the answer to a marked health check until every I/O thread has run. Otherwise an idle thread would answer a
 * new connection at once, and the connections of a busy thread would look dead. Thread-safe.
 */
public record AllThreadsProbeInterceptor(Platform platform) implements ServerInterceptor {
    /** The header that marks such a health check. */
    static final Metadata.Key<String> MARK = Metadata.Key.of("muster-all-threads", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!headers.containsKey(MARK)) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new SimpleForwardingServerCall<Q, R>(call) {
                    @Override
                    public void request(int messages) {
                        platform.scheduleBehindConnections(Duration.ZERO, () -> call.request(messages));
                    }
                },
                headers);
    }
}
