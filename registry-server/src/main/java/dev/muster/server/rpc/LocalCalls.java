// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import com.google.protobuf.Message;
import dev.muster.memory.MemoryBudget;
import dev.muster.response.ListMessage;
import dev.muster.response.Payload;
import dev.muster.server.rpc.access.LocalCaller;
import dev.muster.server.rpc.service.ParsedSize;
import dev.muster.server.rpc.service.PayloadMarshaller;
import dev.muster.status.ErrorStatus;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls the services of this node from within the process, on behalf of clients of its HTTP port. The calls pass the same
 * interceptors as those of the client port. Thread-safe.
 */
public final class LocalCalls implements AutoCloseable {
    /** Unary calls fail after this time. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * The encoded size up to which a request is not charged separately, because the share of its connection covers it.
     */
    private static final int UNCOUNTED_BYTES = 512;

    private final Server server;
    private final ManagedChannel channel;
    private final MemoryBudget budget;

    private LocalCalls(Server server, ManagedChannel channel, MemoryBudget budget) {
        this.server = server;
        this.channel = channel;
        this.budget = budget;
    }

    static LocalCalls start(
            HandlerRegistry methods, ServerInterceptor admission, CallTracer tracer, MemoryBudget budget) {
        String name = InProcessServerBuilder.generateName();
        try {
            return new LocalCalls(
                    InProcessServerBuilder.forName(name)
                            .fallbackHandlerRegistry(methods)
                            .intercept(admission)
                            .addStreamTracerFactory(tracer)
                            .directExecutor()
                            .build()
                            .start(),
                    InProcessChannelBuilder.forName(name).directExecutor().build(),
                    budget);
        } catch (IOException e) {
            throw new UncheckedIOException("a server without a port does not fail", e);
        }
    }

    /**
     * Returns an instance without services, whose calls all fail. It allows the HTTP routes to be described without a
     * running node, as for the OpenAPI document.
     */
    public static LocalCalls toNowhere() {
        String name = InProcessServerBuilder.generateName();
        return new LocalCalls(
                InProcessServerBuilder.forName(name).directExecutor().build(),
                InProcessChannelBuilder.forName(name).directExecutor().build(),
                new MemoryBudget(0, () -> 0));
    }

    /** Returns a new call with the identity of the client. */
    public <Q, R> ClientCall<Q, R> call(MethodDescriptor<Q, R> method, CallOptions options, LocalCaller caller) {
        return call(method, new ParsingMarshaller<>(method.getResponseMarshaller()), options, caller);
    }

    /**
     * Calls a method with the identity of the client. The result fails with the error of the call, or if there is no answer within
     * {@link #TIMEOUT}.
     */
    public <Q, R> CompletableFuture<R> unary(MethodDescriptor<Q, R> method, Q request, LocalCaller caller) {
        return unary(method, request, caller, Duration.ZERO);
    }

    /**
     * Calls a method whose service answers with a {@link ListMessage}. The result is the very object that the service
     * has created; it is neither encoded nor parsed.
     */
    public <Q> CompletableFuture<ListMessage> list(MethodDescriptor<Q, ?> method, Q request, LocalCaller caller) {
        return unary(encodedCall(method, within(Duration.ZERO), caller), request)
                .thenApply(ListMessage.class::cast);
    }

    /** Calls a method whose timeout is extended by {@code wait}. Cancelling the result cancels the call. */
    public <Q, R> CompletableFuture<R> unary(
            MethodDescriptor<Q, R> method, Q request, LocalCaller caller, Duration wait) {
        return unary(call(method, within(wait), caller), request);
    }

    private static CallOptions within(Duration wait) {
        return CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.plus(wait).toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Runs a unary call, and charges the parsed request to the memory budget until the call ends, which can be after
     * the HTTP client has disconnected.
     */
    private <Q, R> CompletableFuture<R> unary(ClientCall<Q, R> call, Q request) {
        long bytes = request instanceof Message message && message.getSerializedSize() > UNCOUNTED_BYTES
                ? ParsedSize.of(message.getDescriptorForType(), message.toByteString())
                : 0;
        MemoryBudget.Share share = bytes == 0 ? MemoryBudget.Share.NONE : budget.forRequest(bytes);
        if (share == null) {
            return CompletableFuture.failedFuture(ErrorStatus.of(budget.requestRefusal(bytes)));
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        var _ = result.whenComplete((response, failure) -> {
            share.close();
            if (result.isCancelled()) {
                call.cancel("the client has gone", null);
            }
        });
        ClientCalls.asyncUnaryCall(call, request, new StreamObserver<R>() {
            private @Nullable R response;

            @Override
            public void onNext(R value) {
                response = value;
            }

            @Override
            public void onError(Throwable failure) {
                result.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                result.complete(response);
            }
        });
        return result;
    }

    /**
     * Returns a new call whose responses are not parsed. If a service sends the same response to several streams, they
     * all receive the same object.
     */
    public <Q> ClientCall<Q, Payload> encodedCall(
            MethodDescriptor<Q, ?> method, CallOptions options, LocalCaller caller) {
        return call(method, new PayloadMarshaller(), options, caller);
    }

    private <Q, R> ClientCall<Q, R> call(
            MethodDescriptor<Q, ?> method, Marshaller<R> responses, CallOptions options, LocalCaller caller) {
        Channel identified =
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(caller.toMetadata()));
        return identified.newCall(
                method.toBuilder(method.getRequestMarshaller(), responses).build(), options);
    }

    /**
     * Serializes and parses each message. Within a process, gRPC would otherwise pass on the response object that the
     * service has created. Some services put already encoded parts into their responses, and only parsing makes these
     * parts accessible.
     */
    private record ParsingMarshaller<T>(Marshaller<T> marshaller) implements Marshaller<T> {
        @Override
        public InputStream stream(T message) {
            return marshaller.stream(message);
        }

        @Override
        public T parse(InputStream encoded) {
            return marshaller.parse(new BufferedInputStream(encoded));
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }
}
