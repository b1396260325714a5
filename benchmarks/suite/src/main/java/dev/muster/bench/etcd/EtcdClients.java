// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import static dev.muster.bench.etcd.Etcd.future;

import com.google.protobuf.ByteString;
import dev.muster.bench.etcd.api.KVGrpc;
import dev.muster.bench.etcd.api.LeaseGrantRequest;
import dev.muster.bench.etcd.api.LeaseGrpc;
import dev.muster.bench.etcd.api.PutRequest;
import dev.muster.bench.system.Clients;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Clients with a connection and a lease each. */
final class EtcdClients implements Clients {
    private static final int TTL_SECONDS = 600;

    private final List<ManagedChannel> channels;
    /** The lease of each client, 0 before its first write. */
    private final AtomicLongArray leases;

    /** Creates clients without connecting them. {@code port} returns the port of the node for a client. */
    EtcdClients(int count, IntUnaryOperator port) {
        channels = IntStream.range(0, count).map(port).mapToObj(Etcd::channel).toList();
        leases = new AtomicLongArray(count);
    }

    @Override
    public CompletableFuture<?> write(int client) {
        if (leases.get(client) != 0) {
            return put(client);
        }
        return future(LeaseGrpc.newFutureStub(channels.get(client))
                        .leaseGrant(LeaseGrantRequest.newBuilder()
                                .setTTL(TTL_SECONDS)
                                .build()))
                .thenCompose(granted -> {
                    leases.set(client, granted.getID());
                    return put(client);
                });
    }

    private CompletableFuture<?> put(int client) {
        return future(KVGrpc.newFutureStub(channels.get(client))
                .put(PutRequest.newBuilder()
                        .setKey(Etcd.key("clients", "i-" + client))
                        .setValue(ByteString.copyFromUtf8("10.0.0.1:8080"))
                        .setLease(leases.get(client))
                        .build()));
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
