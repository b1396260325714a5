// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.memory.MemoryBudget;
import dev.muster.server.Hang;
import dev.muster.server.peer.ChannelPool;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replicas;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ForwardedCallTest {
    private final Outside caller = new Outside();

    @Test
    void aWriteThatTheLeaderTookAndDidNotAnswerInTimeHasAnUnknownOutcome() throws IOException {
        CompletableFuture<RegisterRequest> taken = new CompletableFuture<>();
        Server silent = silentServer(taken);
        try (Context.CancellableContext deadline = Context.current().withCancellation()) {
            Consumer<ForwardedCall<?, ?>> expire = call -> {
                assertThat(taken).succeedsWithin(Hang.LIMIT);
                // This is how gRPC ends a context at its deadline.
                assertThat(deadline.cancel(new TimeoutException())).isTrue();
            };
            deadline.run(() -> forward("127.0.0.1:" + silent.getPort(), call -> {}, expire));

            assertThat(caller.told()).isEqualTo(Reason.REASON_UNKNOWN_OUTCOME);
            assertThat(taken).isCompletedWithValue(Replicas.register("orders", "a", 0));
        } finally {
            silent.shutdownNow();
        }
    }

    @Test
    void aWriteThatWaitedForAConnectionUntilItsDeadlineWasNotExecuted() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            forward("127.0.0.1:" + mute.getLocalPort(), Duration.ofSeconds(2), call -> {}, call -> {});

            assertThat(caller.told()).isEqualTo(Reason.REASON_UNAVAILABLE);
        }
    }

    @Test
    void aWriteThatLeadershipOvertakesBeforeItWasSentWasNotExecuted() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            forward(
                    "127.0.0.1:" + mute.getLocalPort(),
                    call -> call.onNewLeader(new Leadership(false, 2, "node-3", "10.0.0.1:7440")),
                    call -> {});

            assertThat(Refusals.error(caller.closed.join()).getMessage()).contains("leadership moved");
            assertThat(caller.told()).isEqualTo(Reason.REASON_UNAVAILABLE);
        }
    }

    @Test
    void aWaitingWriteThatLeadershipOvertakesWasNotExecuted() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            forward(
                    "127.0.0.1:" + mute.getLocalPort(),
                    call -> {},
                    call -> call.onNewLeader(new Leadership(false, 2, "node-3", "10.0.0.1:7440")));

            assertThat(Refusals.error(caller.closed.join()).getMessage()).contains("leadership moved");
            assertThat(caller.told()).isEqualTo(Reason.REASON_UNAVAILABLE);
        }
    }

    @Test
    void aWriteThatALostLeaderHasTakenHasAnUnknownOutcome() throws IOException {
        CompletableFuture<RegisterRequest> taken = new CompletableFuture<>();
        Server silent = silentServer(taken);
        try {
            forward("127.0.0.1:" + silent.getPort(), call -> {}, call -> {
                assertThat(taken).succeedsWithin(Hang.LIMIT);
                call.onLeaderLost();
            });

            assertThat(caller.told()).isEqualTo(Reason.REASON_UNKNOWN_OUTCOME);
            assertThat(Refusals.error(caller.closed.join()).getMessage())
                    .contains("this node has lost contact with it");
        } finally {
            silent.shutdownNow();
        }
    }

    @Test
    void aWriteThatDidNotGetToALostLeaderWasNotExecuted() throws IOException {
        try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            forward("127.0.0.1:" + mute.getLocalPort(), call -> {}, ForwardedCall::onLeaderLost);

            assertThat(caller.told()).isEqualTo(Reason.REASON_UNAVAILABLE);
        }
    }

    @Test
    void refusalOfAFullLeaderDoesNotAdviseAnotherNode() throws IOException {
        Error refusal = new MemoryBudget(0, () -> 0).refusal("a further call");
        assertThat(Refusals.error(ErrorStatus.of(refusal)).getTryAnotherNode()).isTrue();
        Server full = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new RegistryGrpc.RegistryImplBase() {
                    @Override
                    public void register(RegisterRequest request, StreamObserver<RegisterResponse> response) {
                        response.onError(ErrorStatus.of(refusal));
                    }
                })
                .build()
                .start();
        try {
            forward("127.0.0.1:" + full.getPort(), call -> {}, call -> {});

            assertThat(Refusals.error(caller.closed.join()))
                    .isEqualTo(refusal.toBuilder().clearTryAnotherNode().build());
        } finally {
            full.shutdownNow();
        }
    }

    private static Server silentServer(CompletableFuture<RegisterRequest> taken) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new RegistryGrpc.RegistryImplBase() {
                    @Override
                    public void register(RegisterRequest request, StreamObserver<RegisterResponse> never) {
                        taken.complete(request);
                    }
                })
                .build()
                .start();
    }

    private void forward(
            String address, Consumer<ForwardedCall<?, ?>> beforeStart, Consumer<ForwardedCall<?, ?>> afterRequest) {
        forward(address, Hang.LIMIT.multipliedBy(2), beforeStart, afterRequest);
    }

    private void forward(
            String address,
            Duration deadline,
            Consumer<ForwardedCall<?, ?>> beforeStart,
            Consumer<ForwardedCall<?, ?>> afterRequest) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(address).usePlaintext().build();
        try {
            ForwardedCall<RegisterRequest, RegisterResponse> forwarded = new ForwardedCall<>(
                    caller,
                    address,
                    new ChannelPool(() -> channel).take(),
                    CallOptions.DEFAULT.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS),
                    new MemoryBudget(256 << 20, () -> 0),
                    Runnable::run,
                    ended -> {});
            beforeStart.accept(forwarded);
            ServerCall.Listener<RegisterRequest> call = forwarded.start(new Metadata());
            call.onMessage(Replicas.register("orders", "a", 0));
            call.onHalfClose();
            afterRequest.accept(forwarded);
            assertThat(caller.closed).succeedsWithin(Hang.LIMIT);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Somebody without a deadline, as this node sees them. */
    private static final class Outside extends ServerCall<RegisterRequest, RegisterResponse> {
        private final CompletableFuture<Throwable> closed = new CompletableFuture<>();

        Reason told() {
            return Refusals.error(closed.join()).getReason();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closed.complete(status.asRuntimeException(trailers));
        }

        @Override
        public MethodDescriptor<RegisterRequest, RegisterResponse> getMethodDescriptor() {
            return RegistryGrpc.getRegisterMethod();
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(RegisterResponse message) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }
}
