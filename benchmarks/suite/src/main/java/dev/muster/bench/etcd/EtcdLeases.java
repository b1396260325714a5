// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import dev.muster.bench.etcd.api.LeaseGrantRequest;
import dev.muster.bench.etcd.api.LeaseGrantResponse;
import dev.muster.bench.etcd.api.LeaseGrpc;
import dev.muster.bench.etcd.api.LeaseKeepAliveRequest;
import dev.muster.bench.etcd.api.LeaseKeepAliveResponse;
import dev.muster.bench.system.LeaseRenewer;
import dev.muster.bench.system.Leases;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Renews leases as the client of etcd does: one stream for each connection, and one message for each lease. */
final class EtcdLeases implements Leases {
    /** The maximum number of concurrent grant requests. */
    private static final int MAX_IN_FLIGHT = 500;

    private final int port;

    EtcdLeases(int port) {
        this.port = port;
    }

    @Override
    public boolean sharesConnections() {
        return true;
    }

    @Override
    public LeaseRenewer keep(int connections, int each, Duration ttl) {
        List<Connection> all = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            all.add(new Connection(Etcd.channel(port), each, ttl));
        }
        return LeaseRenewer.start(all, ttl);
    }

    private static final class Connection implements LeaseRenewer.Connection {
        private final ManagedChannel channel;
        private final long[] leases;
        private @Nullable StreamObserver<LeaseKeepAliveRequest> stream;

        Connection(ManagedChannel channel, int count, Duration ttl) {
            this.channel = channel;
            this.leases = new long[count];
            LeaseGrantRequest grant =
                    LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
            LeaseGrpc.LeaseFutureStub stub = LeaseGrpc.newFutureStub(channel);
            for (int from = 0; from < count; from += MAX_IN_FLIGHT) {
                List<CompletableFuture<LeaseGrantResponse>> grants = IntStream.range(
                                from, Math.min(count, from + MAX_IN_FLIGHT))
                        .mapToObj(i -> Etcd.future(stub.leaseGrant(grant)))
                        .toList();
                for (int i = 0; i < grants.size(); i++) {
                    leases[from + i] = grants.get(i).join().getID();
                }
            }
        }

        @Override
        public void renew(int slot, int slots, LeaseRenewer counter) {
            if (stream == null) {
                stream = LeaseGrpc.newStub(channel).leaseKeepAlive(new Answers(counter));
            }
            for (int i = slot; i < leases.length; i += slots) {
                stream.onNext(
                        LeaseKeepAliveRequest.newBuilder().setID(leases[i]).build());
            }
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }

    private record Answers(LeaseRenewer counter) implements StreamObserver<LeaseKeepAliveResponse> {
        @Override
        public void onNext(LeaseKeepAliveResponse answer) {
            if (answer.getTTL() > 0) {
                counter.addRenewed(1);
            } else {
                counter.addLost(1);
            }
        }

        @Override
        public void onError(Throwable failure) {
            counter.addFailure(failure);
        }

        @Override
        public void onCompleted() {
            counter.addFailure(new IllegalStateException("the stream ended"));
        }
    }
}
