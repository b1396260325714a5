// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.Hang;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.SessionsGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A session that sends lookups and reads no reply, while its transport goes on. */
final class StalledSession extends ClientCall.Listener<ServerFrame> implements AutoCloseable {
    private static final String SERVICE = "large";

    private final ManagedChannel channel;
    private final ClientCall<ClientFrame, ServerFrame> call;
    private final CompletableFuture<String> end = new CompletableFuture<>();

    StalledSession(TestNode node, int lookups, int ttlMillis) {
        channel = NettyChannelBuilder.forTarget(node.address())
                .usePlaintext()
                .flowControlWindow(65_535)
                .build();
        call = channel.newCall(SessionsGrpc.getOpenMethod(), CallOptions.DEFAULT);
        Request lookup = Request.newBuilder()
                .setLookup(LookupRequest.newBuilder().setService(SERVICE))
                .build();
        call.start(this, new Metadata());
        call.sendMessage(ClientFrame.newBuilder()
                .setHello(ClientHello.newBuilder()
                        .setClientName("stalled")
                        .setGeneration(1)
                        .setTtlMillis(ttlMillis))
                .addAllRequests(Collections.nCopies(lookups, lookup))
                .build());
    }

    /** Registers the service that the sessions look up. Each instance has 4 KB. */
    static void registerService(TestNode node, int instances) {
        for (int i = 0; i < instances; i++) {
            RegisterRequest.Builder request = Replicas.register(SERVICE, "i" + i, 0).toBuilder();
            request.getInstanceBuilder().putMetadata("k", "x".repeat(4_000));
            node.registry().register(request.build());
        }
    }

    /** Reads after all, and returns the reason for the end of the stream. */
    String readToEnd() {
        call.request(Integer.MAX_VALUE);
        return end.orTimeout(Hang.SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void onMessage(ServerFrame frame) {
        if (frame.hasEnd()) {
            end.complete(frame.getEnd().getReason() + ": " + frame.getEnd().getMessage());
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end.complete(status.getCode() + ": " + status.getDescription());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
