// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.oldlocks;

import dev.muster.v1.LocksGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Hides the service for locks from a client, which then holds locks as release 0.3.0 does. Stateless. */
public final class WithoutLockService implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return LocksGrpc.SERVICE_NAME.equals(method.getServiceName())
                ? new Unimplemented<>()
                : next.newCall(method, options);
    }

    private static final class Unimplemented<Q, R> extends ClientCall<Q, R> {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
            listener.onClose(Status.UNIMPLEMENTED, new Metadata());
        }

        @Override
        public void request(int count) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
    }
}
