// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Loses the response to one call, and lets the test decide when the client notices that. Not thread-safe. */
final class LostResponse implements ClientInterceptor {
    /** The names of all methods that the client has called. */
    final List<String> methods = new ArrayList<>();

    private String doomed = "";
    private ClientCall.@Nullable Listener<?> waiting;

    void ofNext(MethodDescriptor<?, ?> method) {
        doomed = method.getFullMethodName();
        waiting = null;
    }

    boolean hasHappened() {
        return waiting != null;
    }

    void resetConnection() {
        Objects.requireNonNull(waiting).onClose(Status.UNAVAILABLE.withDescription("connection reset"), new Metadata());
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        methods.add(Objects.requireNonNull(method.getBareMethodName()));
        ClientCall<Q, R> call = next.newCall(method, options);
        if (!method.getFullMethodName().equals(doomed)) {
            return call;
        }
        doomed = "";
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                waiting = listener;
                            }
                        },
                        headers);
            }
        };
    }
}
