// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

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
import dev.muster.server.founding.PeerDiscovery;
import dev.muster.server.history.EventPeers;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.server.task.Platform;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.AccessGrpc;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.ListExpiringRequest;
import dev.muster.v1.ListExpiringResponse;
import dev.muster.v1.ListProblemsRequest;
import dev.muster.v1.ListProblemsResponse;
import dev.muster.v1.ProblemsGrpc;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Calls to the client ports of other nodes. Works before this node is a member of a cluster. Each call has a deadline.
 * Thread-safe; no method blocks.
 */
public final class PeerCalls implements PeerDiscovery, EventPeers, AutoCloseable {
    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final NodeConnector connector;
    private final Map<String, ChannelPool> pools = new LinkedHashMap<>();
    private BiConsumer<String, ChannelPool> check = (address, pool) -> {};

    /** Makes the calls on connections that {@code tls} protects. */
    public PeerCalls(NodeTls tls) {
        this(address -> tls.channelTo(address).build());
    }

    /** Makes the calls on channels of the connector. */
    public PeerCalls(NodeConnector connector) {
        this.connector = connector;
    }

    /**
     * Starts to detect and replace dead connections. This is a separate step because the platform is created after the
     * first calls.
     */
    public synchronized void checkConnections(Platform platform) {
        check = (address, pool) -> ConnectionCheck.start(pool, address, connector, platform, () -> {});
        pools.forEach(check);
    }

    @Override
    public CompletableFuture<IdentifyResponse> identify(String address, IdentifyRequest request) {
        return identify(address, request, IDENTIFY_TIMEOUT);
    }

    /** Like {@link #identify}, but with the longer timeout of a status request. For infrequent calls to a distant or busy node. */
    public CompletableFuture<IdentifyResponse> identifyWithLongTimeout(String address, IdentifyRequest request) {
        return identify(address, request, STATUS_TIMEOUT);
    }

    private CompletableFuture<IdentifyResponse> identify(String address, IdentifyRequest request, Duration timeout) {
        return call(
                address,
                (channel, answer) -> PeersGrpc.newStub(channel)
                        .withDeadline(connector.deadlineAfter(timeout))
                        .identify(request, answer));
    }

    @Override
    public CompletableFuture<Void> join(String address, JoinRequest request) {
        return this.<JoinResponse>call(
                        address,
                        (channel, answer) -> PeersGrpc.newStub(channel)
                                .withDeadline(connector.deadlineAfter(JOIN_TIMEOUT))
                                .join(request, answer))
                .thenApply(joined -> null);
    }

    /** Asks the leader at host:port to append a report to the event log. */
    public CompletableFuture<Void> report(String address, ReportRequest request) {
        return this.<ReportResponse>call(
                        address,
                        (channel, answer) -> PeersGrpc.newStub(channel)
                                .withDeadline(connector.deadlineAfter(REPORT_TIMEOUT))
                                .report(request, answer))
                .thenApply(reported -> null);
    }

    /** Tells the leader at host:port that a client has closed its connection. */
    public CompletableFuture<ReportDisconnectResponse> reportDisconnect(
            String address, ReportDisconnectRequest request) {
        return call(
                address,
                (channel, answer) -> PeersGrpc.newStub(channel)
                        .withDeadline(connector.deadlineAfter(REPORT_TIMEOUT))
                        .reportDisconnect(request, answer));
    }

    @Override
    public CompletableFuture<FetchEventsResponse> fetchEvents(String address, FetchEventsRequest request) {
        return call(
                address,
                (channel, answer) -> PeersGrpc.newStub(channel)
                        .withDeadline(connector.deadlineAfter(FETCH_TIMEOUT))
                        .fetchEvents(request, answer));
    }

    /** Requests the status of the node at host:port, which may be this node. */
    public CompletableFuture<StatusResponse> status(String address) {
        return call(address, this::requestStatus);
    }

    /**
     * Like {@link #status}, but empty if the connection is refused or the call times out. Everything else, such as a
     * failed TLS handshake or an unknown name, is a failure.
     */
    public CompletableFuture<Optional<StatusResponse>> statusUnlessSilent(String address) {
        return call(address, this::requestStatus, failure -> failure).handle((status, failure) -> {
            if (failure != null && !ClientPortTester.isSilence(Status.fromThrowable(failure))) {
                throw new ReplicaException(Statuses.error(failure));
            }
            return Optional.ofNullable(status);
        });
    }

    private void requestStatus(Channel channel, StreamObserver<StatusResponse> answer) {
        ClusterGrpc.newStub(channel)
                .withDeadline(connector.deadlineAfter(STATUS_TIMEOUT))
                .status(StatusRequest.getDefaultInstance(), answer);
    }

    /** Asks the node at host:port for the expiring credentials of its own clients. {@code headers} name the caller. */
    public CompletableFuture<ListExpiringResponse> listExpiring(String address, Metadata headers) {
        return call(
                address,
                (channel, answer) -> AccessGrpc.newStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .withDeadline(connector.deadlineAfter(IDENTIFY_TIMEOUT))
                        .listExpiring(
                                ListExpiringRequest.newBuilder().setLocal(true).build(), answer),
                failure -> new ReplicaException(Statuses.error(failure)));
    }

    /** Asks the node at host:port for its own problems. {@code headers} name the caller. */
    public CompletableFuture<ListProblemsResponse> listProblems(String address, Metadata headers) {
        return call(
                address,
                (channel, answer) -> ProblemsGrpc.newStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .withDeadline(connector.deadlineAfter(IDENTIFY_TIMEOUT))
                        .list(ListProblemsRequest.newBuilder().setLocal(true).build(), answer),
                failure -> new ReplicaException(Statuses.error(failure)));
    }

    /** Requests the newest state hashes of the node at host:port. */
    public CompletableFuture<FetchDigestsResponse> fetchDigests(String address) {
        return call(
                address,
                (channel, answer) -> PeersGrpc.newStub(channel)
                        .withDeadline(connector.deadlineAfter(FETCH_TIMEOUT))
                        .fetchDigests(FetchDigestsRequest.getDefaultInstance(), answer));
    }

    private synchronized ChannelPool pool(String address) {
        return pools.computeIfAbsent(address, added -> {
            ChannelPool pool = new ChannelPool(() -> connector.connect(address));
            check.accept(address, pool);
            return pool;
        });
    }

    private synchronized List<ChannelPool> allPools() {
        return List.copyOf(pools.values());
    }

    private <T> CompletableFuture<T> call(String address, BiConsumer<Channel, StreamObserver<T>> start) {
        return call(address, start, failure -> new ReplicaException(Statuses.error(failure)));
    }

    private <T> CompletableFuture<T> call(
            String address, BiConsumer<Channel, StreamObserver<T>> start, UnaryOperator<Throwable> mapping) {
        CompletableFuture<T> future = new CompletableFuture<>();
        ChannelPool pool = pool(address);
        // The node may be up again: do not wait for the backoff after earlier failures.
        pool.resetBackoff();
        ChannelPool.Lease lease = pool.take();
        var _ = future.whenComplete((answer, failure) -> lease.close());
        start.accept(lease.channel(), new StreamObserver<>() {
            @Override
            public void onNext(T answer) {
                future.complete(answer);
            }

            @Override
            public void onError(Throwable failure) {
                future.completeExceptionally(mapping.apply(failure));
            }

            @Override
            public void onCompleted() {}
        });
        return future;
    }

    @Override
    public void close() {
        allPools().forEach(ChannelPool::disconnect);
    }
}
