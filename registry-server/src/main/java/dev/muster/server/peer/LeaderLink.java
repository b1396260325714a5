// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.internal.v1.PortComplaint;
import dev.muster.server.replica.Freshness;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.Statuses;
import dev.muster.server.task.Platform;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.ConfirmRequest;
import dev.muster.v1.ConfirmResponse;
import dev.muster.v1.Reason;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections of this node to the client port of the leader, for forwarded calls and for read barriers. Connections
 * to former leaders remain open until they are idle. Thread-safe; no method blocks.
 */
public final class LeaderLink implements Freshness.LeaderConfirm, ReplicaListener, AutoCloseable {
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(3);

    private final LeaderLocator leader;
    private final NodeConnector connector;
    private final Platform platform;
    private final LeaderPortProbe port;
    private final Map<String, ChannelPool> forwarding = new ConcurrentHashMap<>();
    /**
     * The pools for read barriers, by address. They are separate because a barrier may keep waiting for a leader after
     * forwarded calls were aborted.
     */
    private final Map<String, ChannelPool> barriers = new ConcurrentHashMap<>();
    /** The address to which each running request for a barrier was sent. */
    private final Map<Context.CancellableContext, String> confirming = new ConcurrentHashMap<>();

    public LeaderLink(Replica replica, LeaderLocator leader, NodeConnector connector, Platform platform) {
        this.leader = leader;
        this.connector = connector;
        this.platform = platform;
        this.port = new LeaderPortProbe(replica, connector, platform);
    }

    /** Reserves a channel for one call to the node at host:port. The caller closes the lease when the call has ended. */
    public ChannelPool.Lease take(String address) {
        return take(forwarding, address);
    }

    private ChannelPool.Lease take(Map<String, ChannelPool> pools, String address) {
        return pools.computeIfAbsent(address, this::newPool).take();
    }

    private ChannelPool newPool(String address) {
        ChannelPool pool = new ChannelPool(() -> connector.connect(address));
        ConnectionCheck.start(pool, address, connector, platform, () -> port.onUnreachable(address));
        return pool;
    }

    @Override
    public void onPortComplaint(PortComplaint complaint) {
        port.doubt(complaint.getTerm());
    }

    /**
     * Closes the connections of forwarded calls, unless a leader is known again. Otherwise TCP would deliver the buffered write
     * requests when the network recovers, long after their callers have given up, and these stale writes would overwrite newer
     * ones.
     */
    public void discardUndelivered() {
        if (!leader.isKnown()) {
            forwarding.values().forEach(ChannelPool::disconnect);
        }
    }

    /**
     * Keeps a tested connection to the node at host:port, so that forwarded calls wait for no handshake if that node
     * becomes the leader.
     */
    public void prepareFor(String address) {
        ChannelPool.Lease lease = take(address);
        var _ = new ClientPortTester(connector).on(lease.channel()).whenComplete((outcome, failure) -> lease.close());
    }

    /** Returns the deadline for a call on one of the channels. */
    public Deadline deadlineAfter(Duration timeout) {
        return connector.deadlineAfter(timeout);
    }

    @Override
    public CompletableFuture<Freshness.Point> confirm() {
        return leader.await().thenCompose(known -> {
            if (known.leads() || known.leaderAddress().isEmpty()) {
                return CompletableFuture.failedFuture(ReplicaException.of(
                        Reason.REASON_UNAVAILABLE,
                        known.leads()
                                ? "this node has just become the leader; try again"
                                : "no leader is known, and an election needs a majority of the nodes; try again, or read with"
                                        + " the consistency local, which may be outdated"));
            }
            return confirmAt(known.leaderAddress());
        });
    }

    /** Connects to a new leader at once, regardless of the backoff after earlier failures, and stops waiting for the old one. */
    @Override
    public void onLeadership(Leadership leadership) {
        for (Map<String, ChannelPool> pools : List.of(forwarding, barriers)) {
            ChannelPool pool = pools.get(leadership.leaderAddress());
            if (pool != null) {
                pool.resetBackoff();
            }
        }
        confirming.forEach((call, address) -> cancelIfReplaced(call, address, leadership));
    }

    private static void cancelIfReplaced(Context.CancellableContext call, String address, Leadership leadership) {
        if (!leadership.leaderAddress().isEmpty() && !leadership.leaderAddress().equals(address)) {
            call.cancel(null);
        }
    }

    @Override
    public void close() {
        forwarding.values().forEach(ChannelPool::close);
        barriers.values().forEach(ChannelPool::close);
    }

    /**
     * Requests a read barrier from the leader at this address. All reads of a follower wait for this call, so it is not
     * cancelled with the call of one reader. It is cancelled and retried when the leader changes.
     */
    private CompletableFuture<Freshness.Point> confirmAt(String address) {
        Context.CancellableContext call = Context.ROOT.withCancellation();
        confirming.put(call, address);
        cancelIfReplaced(call, address, leader.now());
        Context before = call.attach();
        try {
            return ask(address)
                    .whenComplete((point, failure) -> confirming.remove(call))
                    .exceptionallyCompose(
                            failure -> call.isCancelled() ? confirm() : CompletableFuture.failedFuture(failure));
        } finally {
            call.detach(before);
        }
    }

    private CompletableFuture<Freshness.Point> ask(String address) {
        ChannelPool.Lease lease = take(barriers, address);
        CompletableFuture<Freshness.Point> point = new CompletableFuture<>();
        var _ = point.whenComplete((answer, failure) -> lease.close());
        ClusterGrpc.newStub(lease.channel())
                .withDeadline(deadlineAfter(CONFIRM_TIMEOUT))
                .confirm(ConfirmRequest.getDefaultInstance(), new StreamObserver<>() {
                    @Override
                    public void onNext(ConfirmResponse response) {
                        point.complete(new Freshness.Point(
                                response.getHeader().getEpochId(),
                                response.getHeader().getRevision()));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        point.completeExceptionally(new ReplicaException(Statuses.error(failure)));
                    }

                    @Override
                    public void onCompleted() {
                        point.completeExceptionally(ReplicaException.of(
                                Reason.REASON_UNAVAILABLE, "the leader at " + address + " did not answer; try again"));
                    }
                });
        return point;
    }
}
