// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import static dev.muster.bench.etcd.Etcd.future;

import com.google.protobuf.ByteString;
import dev.muster.bench.etcd.api.KVGrpc;
import dev.muster.bench.etcd.api.LeaseGrantRequest;
import dev.muster.bench.etcd.api.LeaseGrpc;
import dev.muster.bench.etcd.api.LeaseKeepAliveRequest;
import dev.muster.bench.etcd.api.LeaseKeepAliveResponse;
import dev.muster.bench.etcd.api.PutRequest;
import dev.muster.bench.etcd.api.WatchCreateRequest;
import dev.muster.bench.etcd.api.WatchGrpc;
import dev.muster.bench.etcd.api.WatchRequest;
import dev.muster.bench.etcd.api.WatchResponse;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.KeptWatch;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Clients with a connection and a lease each. */
final class EtcdClients implements Clients {
    private static final int TTL_SECONDS = 600;

    private final List<Client> clients;

    /** Distributes the clients over these ports. */
    record Factory(List<Integer> ports, Habit habit) implements Clients.Factory {
        @Override
        public Clients create(int first, int count) {
            return new EtcdClients(IntStream.range(first, first + count)
                    .mapToObj(number -> new Client(number, Etcd.channel(ports.get(number % ports.size())), habit))
                    .toList());
        }
    }

    private EtcdClients(List<Client> clients) {
        this.clients = clients;
    }

    @Override
    public CompletableFuture<?> write(int client) {
        Client writer = clients.get(client);
        return CompletableFuture.allOf(writer.write(), writer.watch.open());
    }

    @Override
    public void renew(int client) {
        clients.get(client).renew();
    }

    @Override
    public void close() {
        clients.forEach(client -> client.channel.shutdownNow());
    }

    /** A client with at most one write at a time. It receives the answers to its renewals. */
    private static final class Client implements StreamObserver<LeaseKeepAliveResponse> {
        private final int number;
        private final ManagedChannel channel;
        private final KeptWatch watch;

        /** 0 before the first write. */
        private volatile long lease;

        private @Nullable StreamObserver<LeaseKeepAliveRequest> renewals;

        private Client(int number, ManagedChannel channel, Habit habit) {
            this.number = number;
            this.channel = channel;
            this.watch = habit == Habit.WATCHING ? new Watch(channel, Clients.service(number)) : KeptWatch.NONE;
        }

        CompletableFuture<?> write() {
            if (lease != 0) {
                return put();
            }
            return future(LeaseGrpc.newFutureStub(channel)
                            .leaseGrant(LeaseGrantRequest.newBuilder()
                                    .setTTL(TTL_SECONDS)
                                    .build()))
                    .thenCompose(granted -> {
                        lease = granted.getID();
                        return put();
                    });
        }

        private CompletableFuture<?> put() {
            return future(KVGrpc.newFutureStub(channel)
                    .put(PutRequest.newBuilder()
                            .setKey(Etcd.key(Clients.service(number), "i-" + number))
                            .setValue(ByteString.copyFromUtf8("10.0.0.1:8080"))
                            .setLease(lease)
                            .build()));
        }

        synchronized void renew() {
            // An attempt at a node that is down would delay the return by the backoff of the channel.
            if (lease != 0 && channel.getState(false) == ConnectivityState.READY) {
                StreamObserver<LeaseKeepAliveRequest> stream =
                        renewals == null ? LeaseGrpc.newStub(channel).leaseKeepAlive(this) : renewals;
                renewals = stream;
                stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            }
        }

        @Override
        public void onNext(LeaseKeepAliveResponse renewed) {}

        @Override
        public void onError(Throwable failure) {
            onCompleted();
        }

        @Override
        public synchronized void onCompleted() {
            renewals = null;
        }
    }

    /** A watch that resumes after the last revision that it has seen. */
    private static final class Watch extends KeptWatch implements StreamObserver<WatchResponse> {
        private final ManagedChannel channel;
        private final String service;

        /** 0 means the current one. */
        private volatile long nextRevision;

        private Watch(ManagedChannel channel, String service) {
            this.channel = channel;
            this.service = service;
        }

        @Override
        protected void subscribe() {
            WatchGrpc.newStub(channel)
                    .watch(this)
                    .onNext(WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder()
                                    .setKey(Etcd.rangeStart(service))
                                    .setRangeEnd(Etcd.rangeEnd(service))
                                    .setStartRevision(nextRevision))
                            .build());
        }

        @Override
        public void onNext(WatchResponse response) {
            for (var event : response.getEventsList()) {
                nextRevision = event.getKv().getModRevision() + 1;
            }
            if (response.getCreated()) {
                activated();
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended(failure);
        }

        @Override
        public void onCompleted() {
            ended(new IllegalStateException("the node closed the watch"));
        }
    }
}
