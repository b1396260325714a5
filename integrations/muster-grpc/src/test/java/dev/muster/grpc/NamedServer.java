// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A gRPC server whose answers contain its name, and the authority that the caller used. */
final class NamedServer implements AutoCloseable {
    /** A watch of this service lasts until {@link #finishLongCalls}. */
    static final String LONG_CALL = "long-call";

    private static final int NAME_FIELD = 100;
    private static final int AUTHORITY_FIELD = 101;
    private static final Context.Key<String> AUTHORITY = Context.key("authority");

    private final Server server;
    private final CompletableFuture<Void> endOfLongCalls = new CompletableFuture<>();
    private volatile ServingStatus status = ServingStatus.SERVING;

    /** Starts a server without TLS at this address. Port 0 stands for any free port. */
    NamedServer(String name, String address, int port) {
        this(name, new InetSocketAddress(address, port), InsecureServerCredentials.create());
    }

    NamedServer(String name, InetSocketAddress address, ServerCredentials credentials) {
        try {
            server = NettyServerBuilder.forAddress(address, credentials)
                    .addService(new NamedService(name))
                    .intercept(new AuthorityReader())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int port() {
        return server.getPort();
    }

    /** Lets the health service report this status to callers that ask from now on. */
    void report(ServingStatus newStatus) {
        status = newStatus;
    }

    /** Lets each long call send a second answer, and end. */
    void finishLongCalls() {
        endOfLongCalls.complete(null);
    }

    /** Ends the server when its calls have ended. */
    void shutdown() {
        server.shutdown();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    /** Returns the servers that answer a few calls in succession. */
    static Set<String> answering(HealthGrpc.HealthBlockingStub stub) {
        Set<String> answers = new TreeSet<>();
        for (int i = 0; i < 6; i++) {
            answers.add(call(stub, NAME_FIELD));
        }
        return answers;
    }

    /** Returns how many of these calls each server answers. */
    static Map<String, Long> shares(HealthGrpc.HealthBlockingStub stub, int calls) {
        return Stream.generate(() -> call(stub, NAME_FIELD)).limit(calls).collect(groupingBy(name -> name, counting()));
    }

    /** Returns the authority that a call has at the server. */
    static String authority(HealthGrpc.HealthBlockingStub stub) {
        return call(stub, AUTHORITY_FIELD);
    }

    private static String call(HealthGrpc.HealthBlockingStub stub, int field) {
        return stub.withDeadlineAfter(10, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance())
                .getUnknownFields()
                .getField(field)
                .getLengthDelimitedList()
                .get(0)
                .toStringUtf8();
    }

    private static final class AuthorityReader implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            Context context = Context.current().withValue(AUTHORITY, String.valueOf(call.getAuthority()));
            return Contexts.interceptCall(context, call, headers, next);
        }
    }

    private final class NamedService extends HealthGrpc.HealthImplBase {
        private final String name;

        NamedService(String name) {
            this.name = name;
        }

        @Override
        public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
            observer.onNext(answer());
            observer.onCompleted();
        }

        /** The load balancer watches the health of each instance. */
        @Override
        public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
            observer.onNext(answer());
            if (request.getService().equals(LONG_CALL)) {
                var unused = endOfLongCalls.thenRun(Context.current().wrap(() -> check(request, observer)));
            }
        }

        private HealthCheckResponse answer() {
            return HealthCheckResponse.newBuilder()
                    .setStatus(status)
                    .setUnknownFields(UnknownFieldSet.newBuilder()
                            .addField(NAME_FIELD, text(name))
                            .addField(AUTHORITY_FIELD, text(AUTHORITY.get()))
                            .build())
                    .build();
        }

        private static UnknownFieldSet.Field text(String value) {
            return UnknownFieldSet.Field.newBuilder()
                    .addLengthDelimited(ByteString.copyFromUtf8(value))
                    .build();
        }
    }
}
