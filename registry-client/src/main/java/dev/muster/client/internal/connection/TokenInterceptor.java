// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.function.Supplier;

/** Adds the token of the client to each call, in the metadata {@code authorization}. Thread-safe. */
public final class TokenInterceptor implements ClientInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Supplier<String> token;

    public TokenInterceptor(Supplier<String> token) {
        this.token = token;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new CheckedForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            protected void checkedStart(Listener<R> listener, Metadata headers) throws StatusException {
                try {
                    headers.put(AUTHORIZATION, "Bearer " + token.get());
                } catch (RuntimeException e) {
                    // If the token supplier throws, fail only this call. If the call is a stream, the client opens it
                    // again after a pause.
                    throw Status.INTERNAL
                            .withDescription("the supplier of the token failed: " + e)
                            .withCause(e)
                            .asException();
                }
                delegate().start(listener, headers);
            }
        };
    }
}
