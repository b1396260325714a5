// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.lease.Lease;
import dev.muster.server.lease.KeepAlives;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.ListLeasesRequest;
import dev.muster.v1.ListLeasesResponse;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLeaseResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** The gRPC service for leases, for calls outside sessions. Thread-safe. */
public final class LeaseService extends LeasesGrpc.LeasesImplBase {
    private final Replica replica;
    private final KeepAlives keepAlives;
    private final Writes writes;
    private final UnaryCallCompleter unary;

    public LeaseService(Replica replica, KeepAlives keepAlives, Writes writes, UnaryCallCompleter unary) {
        this.replica = replica;
        this.keepAlives = keepAlives;
        this.writes = writes;
        this.unary = unary;
    }

    @Override
    public void grant(GrantLeaseRequest request, StreamObserver<GrantLeaseResponse> observer) {
        writes.execute(observer, Request.newBuilder().setGrantLease(request), Result::getGrantLease);
    }

    @Override
    public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveResponse> observer) {
        unary.read(observer, () -> {
            checkLeases(replica.state(), request.getLeasesList(), Caller.current());
            return keepAlives.renew(request.getLeasesList()).thenApply(renewed -> withInstances(request, renewed));
        });
    }

    /**
     * Adds the number of instances to the response if a single lease was renewed, so that its owner can detect lost
     * instances. Bulk renewals omit it to stay cheap.
     */
    private KeepAliveResponse withInstances(KeepAliveRequest request, KeepAliveResponse renewed) {
        if (request.getLeasesCount() != 1 || renewed.getUnknownCount() > 0) {
            return renewed;
        }
        return renewed.toBuilder()
                .setInstances(replica.state().catalog().countUnderLease(request.getLeases(0)))
                .build();
    }

    @Override
    public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> observer) {
        writes.execute(observer, Request.newBuilder().setRevokeLease(request), Result::getRevokeLease);
    }

    @Override
    public void list(ListLeasesRequest request, StreamObserver<ListLeasesResponse> observer) {
        unary.readAfter(observer, replica::linearize, () -> LeaseList.page(replica.state(), request));
    }

    /** Rejects a keep-alive for too many leases or for leases of others. */
    public static void checkLeases(RegistryState state, List<Long> leases, Caller caller) {
        if (leases.size() > Limits.MAX_LEASES_PER_KEEP_ALIVE) {
            throw Rejection.invalid(
                    "leases",
                    leases.size(),
                    "at most " + Limits.MAX_LEASES_PER_KEEP_ALIVE + " in one keep-alive; send several");
        }
        if (!state.access().isOpen()) {
            String identity = caller.identity();
            for (long id : leases) {
                Lease lease = state.leases().get(id);
                if (lease != null && !lease.belongsTo(identity)) {
                    throw Rejection.leaseUnknown(id);
                }
            }
        }
    }
}
