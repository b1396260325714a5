// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import com.google.protobuf.ByteString;
import dev.muster.server.rpc.service.EncodedMarshaller;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defers the parsing of requests: the requests of all methods pass the interceptors of the port as bytes, and are
 * parsed afterwards. So {@link BudgetedCall} can refuse a request before its parsed form takes memory. Unlike
 * {@link io.grpc.ServerInterceptors#useMarshalledMessages}, this class leaves the responses as they are. Thread-safe.
 */
final class DeferredParsingRegistry extends HandlerRegistry {
    private static final EncodedMarshaller ENCODED = new EncodedMarshaller();

    private final HandlerRegistry methods;

    DeferredParsingRegistry(HandlerRegistry methods) {
        this.methods = methods;
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return methods.getServices();
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        ServerMethodDefinition<?, ?> found = methods.lookupMethod(name, authority);
        return found == null || found.getMethodDescriptor().getRequestMarshaller() instanceof EncodedMarshaller
                ? found
                : encoded(found);
    }

    private static <Q, R> ServerMethodDefinition<ByteString, R> encoded(ServerMethodDefinition<Q, R> parsed) {
        MethodDescriptor<Q, R> method = parsed.getMethodDescriptor();
        return ServerMethodDefinition.create(
                method.toBuilder(ENCODED, method.getResponseMarshaller()).build(),
                (call, headers) ->
                        parsing(method, parsed.getServerCallHandler().startCall(callOf(method, call), headers)));
    }

    // Justification: a call uses the type of its requests only in its descriptor, which is replaced.
    @SuppressWarnings("unchecked")
    private static <Q, R> ServerCall<Q, R> callOf(MethodDescriptor<Q, R> method, ServerCall<ByteString, R> call) {
        return new SimpleForwardingServerCall<>((ServerCall<Q, R>) call) {
            @Override
            public MethodDescriptor<Q, R> getMethodDescriptor() {
                return method;
            }
        };
    }

    // Justification: a listener uses the type of its requests only in onMessage, which is replaced.
    @SuppressWarnings("unchecked")
    private static <Q> ServerCall.Listener<ByteString> parsing(
            MethodDescriptor<Q, ?> method, ServerCall.Listener<Q> handler) {
        return new SimpleForwardingServerCallListener<>((ServerCall.Listener<ByteString>) handler) {
            @Override
            public void onMessage(ByteString request) {
                handler.onMessage(method.parseRequest(ENCODED.stream(request)));
            }
        };
    }
}
