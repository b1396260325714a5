// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.rpc.TestNode;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.server.task.FakePlatform;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

final class ConnectionCheckTest {
    private static final MethodDescriptor<StatusRequest, StatusResponse> WORK =
            ClusterGrpc.getStatusMethod().toBuilder()
                    .setFullMethodName("Busy/Work")
                    .build();

    private final NodeConnector connector =
            address -> NodeTls.OFF.channelTo(address).build();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<StatusResponse> result = new CompletableFuture<>();
    private final FakeEventLoop loop = new FakeEventLoop();

    @Test
    void connectionOfABusyThreadIsNotReplaced() {
        try (TestNode node = TestNode.leader();
                ChannelPool pool = new ChannelPool(() -> connector.connect(node.address()))) {
            node.add(this::serviceThatBlocksItsThread);
            ConnectionCheck.start(pool, node.address(), connector, new FakePlatform(loop), () -> {});
            Future<StatusResponse> call = ClientCalls.futureUnaryCall(
                    pool.take().channel().newCall(WORK, CallOptions.DEFAULT), StatusRequest.getDefaultInstance());
            try {
                await().until(begun::isDone);
                await().pollInSameThread()
                        .pollInterval(Duration.ofMillis(50))
                        .during(Duration.ofSeconds(1))
                        .until(() -> {
                            loop.advance(Duration.ofMillis(250));
                            return !call.isDone();
                        });
            } finally {
                result.complete(StatusResponse.getDefaultInstance());
            }

            assertThat(call).succeedsWithin(Duration.ofSeconds(20));
        }
    }

    private ServerServiceDefinition serviceThatBlocksItsThread() {
        return ServerServiceDefinition.builder("Busy")
                .addMethod(WORK, ServerCalls.asyncUnaryCall((request, response) -> {
                    begun.complete(null);
                    response.onNext(result.join());
                    response.onCompleted();
                }))
                .build();
    }
}
