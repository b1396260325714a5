// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.Hang;
import dev.muster.server.memory.FullHeap;
import dev.muster.v1.BackupsGrpc;
import dev.muster.v1.Instance;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.SaveBackupRequest;
import dev.muster.v1.SaveBackupResponse;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BudgetInterceptorTest {
    private static final int ANSWER_BYTES = 1 << 20;
    private static final LookupRequest REQUEST = LookupRequest.getDefaultInstance();
    private static final MethodDescriptor<WatchRequest, WatchResponse> DENIED = WatchGrpc.getOpenMethod().toBuilder()
            .setFullMethodName("test/Denied")
            .build();

    private final CompletableFuture<ServerCall<WatchRequest, WatchResponse>> closed = new CompletableFuture<>();
    private final AtomicLong nanos = new AtomicLong();
    private final MemoryBudget budget = new MemoryBudget(ANSWER_BYTES, nanos::get);
    private final List<ServerCall<?, ?>> disconnected = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> chunkSent = new CompletableFuture<>();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(TestNode.config().address())
                .intercept(new BudgetInterceptor(budget, (call, headers) -> () -> disconnected.add(call)))
                .addService(new RegistryGrpc.RegistryImplBase() {
                    @Override
                    public void lookup(LookupRequest request, StreamObserver<LookupResponse> answer) {
                        answer.onNext(LookupResponse.newBuilder()
                                .addInstances(Instance.newBuilder().setZone("z".repeat(ANSWER_BYTES)))
                                .build());
                        answer.onCompleted();
                    }
                })
                .addService(new BackupsGrpc.BackupsImplBase() {
                    @Override
                    public void save(SaveBackupRequest request, StreamObserver<SaveBackupResponse> chunks) {
                        chunks.onNext(SaveBackupResponse.newBuilder()
                                .setChunk(ByteString.copyFrom(new byte[ANSWER_BYTES]))
                                .build());
                        chunkSent.complete(true);
                    }
                })
                .addService(new WatchGrpc.WatchImplBase() {})
                .addService(ServerServiceDefinition.builder("test")
                        .addMethod(DENIED, (call, headers) -> {
                            call.close(Status.PERMISSION_DENIED, new Metadata());
                            closed.complete(call);
                            return new ServerCall.Listener<>() {};
                        })
                        .build())
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
                .usePlaintext()
                .flowControlWindow(65_535)
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void anAnswerCountsUntilItsClientHasItOrIsEnded() {
        ClientCall<LookupRequest, LookupResponse> stalled =
                channel.newCall(RegistryGrpc.getLookupMethod(), CallOptions.DEFAULT);
        stalled.start(new ClientCall.Listener<>() {}, new Metadata());
        stalled.sendMessage(REQUEST);
        stalled.halfClose();
        await().until(() -> budget.used() > ANSWER_BYTES);

        assertThatThrownBy(this::lookup)
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: this node has no memory for an answer");
        assertThat(disconnected).isEmpty();
        nanos.addAndGet(MemoryBudget.STALL_TIMEOUT.toNanos());
        assertThatThrownBy(this::lookup).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThat(disconnected).hasSize(1);

        stalled.cancel("the connection is closed", null);
        await().until(() -> budget.used() == 0);
        assertThat(lookup().getInstancesCount()).isOne();
        await().until(() -> budget.used() == 0);
    }

    /** The check of a request and a change of the access rules can both deny a watch. */
    @Test
    void aClosedCallIgnoresWhatItsHandlerStillDoes() throws Exception {
        channel.newCall(DENIED, CallOptions.DEFAULT).start(new ClientCall.Listener<>() {}, new Metadata());
        ServerCall<WatchRequest, WatchResponse> call = closed.get(Hang.SECONDS, TimeUnit.SECONDS);

        assertThatNoException().isThrownBy(() -> {
            call.sendHeaders(new Metadata());
            call.sendMessage(WatchResponse.getDefaultInstance());
            call.close(Status.PERMISSION_DENIED, new Metadata());
        });
        await().until(() -> budget.used() == 0);
    }

    @Test
    void theCircuitBreakerSparesABackupUntilItStalls() {
        ClientCall<SaveBackupRequest, SaveBackupResponse> backup =
                channel.newCall(BackupsGrpc.getSaveMethod(), CallOptions.DEFAULT);
        backup.start(new ClientCall.Listener<>() {}, new Metadata());
        backup.sendMessage(SaveBackupRequest.getDefaultInstance());
        backup.halfClose();
        await().until(chunkSent::isDone);

        FullHeap.openBreaker(budget);
        assertThat(disconnected).isEmpty();

        nanos.addAndGet(MemoryBudget.STALL_TIMEOUT.toNanos());
        assertThatThrownBy(this::lookup).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThat(disconnected).hasSize(1);
    }

    @Test
    void aNewStreamIsRefusedBeforeAShortCall() {
        assertThat(budget.forClient(budget.capacity() / 4 * 3)).isNotNull();

        TestStream<WatchRequest, WatchResponse> watch = new TestStream<>(WatchGrpc.newStub(channel)::open);

        assertThatThrownBy(watch.ended::join)
                .hasMessageContaining("UNAVAILABLE: this node has no memory for a further call");
        assertThat(lookup().getInstancesCount()).isOne();
    }

    private LookupResponse lookup() {
        return RegistryGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS)
                .lookup(REQUEST);
    }
}
