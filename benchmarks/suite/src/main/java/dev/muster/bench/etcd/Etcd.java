// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Connections and keys of etcd. Stateless. */
final class Etcd {
    private Etcd() {}

    static ManagedChannel channel(int port) {
        return channel(port, InsecureChannelCredentials.create());
    }

    static ManagedChannel channel(int port, ChannelCredentials credentials) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port, credentials)
                .directExecutor()
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    static ByteString key(String service, String id) {
        return ByteString.copyFromUtf8("/services/" + service + "/" + id);
    }

    /** The start of the key range of a service, inclusive. */
    static ByteString rangeStart(String service) {
        return ByteString.copyFromUtf8("/services/" + service + "/");
    }

    /** The end of the key range of a service, exclusive: '0' is the character after '/'. */
    static ByteString rangeEnd(String service) {
        return ByteString.copyFromUtf8("/services/" + service + "0");
    }

    static <T> CompletableFuture<T> future(ListenableFuture<T> call) {
        CompletableFuture<T> future = new CompletableFuture<>();
        Futures.addCallback(
                call,
                new FutureCallback<T>() {
                    @Override
                    public void onSuccess(@Nullable T result) {
                        future.complete(result);
                    }

                    @Override
                    public void onFailure(Throwable failure) {
                        future.completeExceptionally(failure);
                    }
                },
                MoreExecutors.directExecutor());
        return future;
    }
}
