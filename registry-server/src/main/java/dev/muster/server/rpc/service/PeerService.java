// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.internal.v1.FetchDigestsRequest;
import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.internal.v1.FetchEventsRequest;
import dev.muster.internal.v1.FetchEventsResponse;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.JoinRequest;
import dev.muster.internal.v1.JoinResponse;
import dev.muster.internal.v1.PeersGrpc;
import dev.muster.internal.v1.ReportDisconnectRequest;
import dev.muster.internal.v1.ReportDisconnectResponse;
import dev.muster.internal.v1.ReportRequest;
import dev.muster.internal.v1.ReportResponse;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers requests of other nodes. Raft messages use another port. Thread-safe. */
public final class PeerService extends PeersGrpc.PeersImplBase {
    private final PeerDirectory peers;
    private final @Nullable ServiceDependencies backend;
    private final UnaryCallCompleter unary;

    /** {@code backend} is null while the node has no replica. */
    public PeerService(PeerDirectory peers, @Nullable ServiceDependencies backend, UnaryCallCompleter unary) {
        this.peers = peers;
        this.backend = backend;
        this.unary = unary;
    }

    @Override
    public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> observer) {
        unary.read(observer, () -> CompletableFuture.completedFuture(peers.identify(request)));
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
        ServiceDependencies known = backend;
        unary.read(
                observer,
                () -> known == null
                        ? starting()
                        : join(known, request).thenApply(nothing -> JoinResponse.getDefaultInstance()));
    }

    private static CompletableFuture<Void> join(ServiceDependencies backend, JoinRequest request) {
        String clusterId = backend.replica().state().clusterId();
        if (!request.getClusterId().equals(clusterId)) {
            throw ReplicaException.of(
                    Reason.REASON_WRONG_CLUSTER,
                    "cluster_id: " + request.getClusterId() + " (expected: " + clusterId + ")");
        }
        dev.muster.internal.v1.Peer peer = request.getPeer();
        return backend.members()
                .join(new Peer(peer.getNode(), peer.getStorageId(), peer.getRaftAddress(), peer.getClientAddress()));
    }

    private static <T> CompletableFuture<T> starting() {
        return CompletableFuture.failedFuture(ReplicaException.of(
                Reason.REASON_UNAVAILABLE,
                "this node is starting and is not a member of the cluster yet; use another one"));
    }

    @Override
    public void report(ReportRequest request, StreamObserver<ReportResponse> observer) {
        unary.read(observer, () -> peers.report(request).thenApply(nothing -> ReportResponse.getDefaultInstance()));
    }

    @Override
    public void reportDisconnect(ReportDisconnectRequest request, StreamObserver<ReportDisconnectResponse> observer) {
        ServiceDependencies known = backend;
        unary.read(observer, () -> {
            if (known == null) {
                return starting();
            }
            known.crashes().onDisconnect(request);
            return CompletableFuture.completedFuture(ReportDisconnectResponse.getDefaultInstance());
        });
    }

    @Override
    public void fetchDigests(FetchDigestsRequest request, StreamObserver<FetchDigestsResponse> observer) {
        unary.read(observer, () -> CompletableFuture.completedFuture(peers.digests()));
    }

    @Override
    public void fetchEvents(FetchEventsRequest request, StreamObserver<FetchEventsResponse> observer) {
        ServiceDependencies known = backend;
        unary.read(observer, () -> known == null ? starting() : known.events().fetch(request));
    }
}
