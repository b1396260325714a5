// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock.legacy;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.connection.LeaderCalls;
import dev.muster.client.internal.connection.UnaryCalls.Node;
import dev.muster.client.internal.lock.hold.Hold;
import dev.muster.client.internal.lock.hold.LockContext;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.InstanceMapper;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.Header;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.RevokeLeaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The registration that represents a lock, and its leases. Each operation is safe to repeat, and is hedged across the nodes. It
 * fails with {@code LEASE_UNKNOWN} if the lock is lost. Confined to the event loop.
 *
 * <p>A lock belongs to the epoch that has granted its first lease. The numbers of leases and incarnations repeat in other epochs,
 * and requests cannot name an epoch. So each attempt begins with a lookup, and continues only at a node of this epoch.
 */
final class LockRegistration {
    private static final Duration MIN_TTL = Duration.ofSeconds(1);

    private final ServiceInstance holder;
    private final Header epoch;
    private final long grantedNanos;
    private final LockContext client;
    private final EventLoop loop;

    /**
     * The leases to which the registration may be attached, the newest one last. There are several during a move to a new lease, and
     * after a failed move.
     */
    private final List<Long> leases = new ArrayList<>();

    private long longestTtlNanos;
    private boolean ended;
    private volatile long incarnation;

    /** Completes when all requests to move the registration have ended, including hedged requests that lost the race. */
    private CompletableFuture<?> movesEnded = CompletableFuture.completedFuture(null);

    private LockRegistration(ServiceInstance holder, GrantLeaseResponse lease, long grantedNanos, LockContext client) {
        this.holder = holder;
        this.epoch = lease.getHeader();
        this.grantedNanos = grantedNanos;
        this.client = client;
        this.loop = client.loop();
        add(lease);
    }

    /** Gets a lease for {@code holder} if the lock is free. Fails with {@code CONFLICT} otherwise. */
    static CompletableFuture<LockRegistration> prepare(
            ServiceInstance holder, Duration ttl, LockContext client, long deadline) {
        return client.calls()
                .hedge(
                        deadline,
                        node -> node.call(RegistryGrpc.getLookupMethod(), lookup(holder))
                                .thenCompose(found -> {
                                    if (!client.home().admits(found.getHeader())) {
                                        throw LeaderCalls.otherCluster(node);
                                    }
                                    if (found.getInstancesCount() > 0) {
                                        throw heldBy(
                                                holder.service(),
                                                InstanceMapper.instance(found.getInstances(0)),
                                                client.loop());
                                    }
                                    long sent = client.loop().nanoTime();
                                    return node.call(LeasesGrpc.getGrantMethod(), grant(ttl))
                                            .thenApply(lease -> new LockRegistration(holder, lease, sent, client));
                                }));
    }

    /** When the request for the first lease was sent. */
    long grantedNanos() {
        return grantedNanos;
    }

    long incarnation() {
        return incarnation;
    }

    Header epoch() {
        return epoch;
    }

    /** Whether the listed instance is the registration that this object has made. */
    boolean isThis(ServiceInstance current) {
        // Also compare the create revision: a move re-creates a registration that was removed, with a later revision.
        return current.listing().incarnation() == incarnation
                && current.listing().createRevision() == incarnation;
    }

    /**
     * Acquires the lock. Fails with {@code CONFLICT} if another process holds it, or if the registry grants it to nobody at the moment,
     * as after a restore.
     */
    CompletableFuture<?> register(long deadline) {
        CompletableFuture<Long> registered = client.calls()
                .hedge(
                        deadline,
                        node -> currentHolder(node)
                                .thenCompose(current -> current.isPresent()
                                        ? CompletableFuture.completedFuture(ownIncarnation(current.get()))
                                        : registerIfAbsent(node)));
        return registered.thenAccept(own -> incarnation = own);
    }

    private CompletableFuture<Long> registerIfAbsent(Node node) {
        RegisterRequest request = registration(newestLease()).setAbsent(true).build();
        return node.call(RegistryGrpc.getRegisterMethod(), request)
                .thenApply(answer -> {
                    checkEpoch(node, answer.getHeader());
                    return answer.getIncarnation();
                })
                // The conflict may be with another attempt of this hedged call.
                .exceptionallyCompose(failure -> !Futures.hasReason(failure, Reason.CONFLICT)
                        ? CompletableFuture.failedFuture(failure)
                        : currentHolder(node)
                                .thenCompose(current -> current.isPresent()
                                        ? CompletableFuture.completedFuture(ownIncarnation(current.get()))
                                        : CompletableFuture.failedFuture(failure)));
    }

    private long ownIncarnation(ServiceInstance current) {
        if (current.listing().lease() != newestLease()) {
            throw heldBy(holder.service(), current, loop);
        }
        return current.listing().incarnation();
    }

    /** Renews the lease. The result is the time at which the successful request was sent. */
    CompletableFuture<Long> renew(long deadline) {
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addLeases(newestLease()).build();
        return client.calls()
                .hedge(
                        deadline,
                        node -> confirm(node).thenCompose(confirmed -> {
                            long sent = loop.nanoTime();
                            return node.call(LeasesGrpc.getKeepAliveMethod(), request)
                                    .thenApply(answer -> {
                                        checkEpoch(node, answer.getHeader());
                                        if (answer.getUnknownCount() > 0) {
                                            throw LockContext.lost("its lease has ended");
                                        }
                                        return sent;
                                    });
                        }));
    }

    /** Asks the leader whether the registration still exists. */
    CompletableFuture<?> confirm(long deadline) {
        return client.calls().hedge(deadline, this::confirm);
    }

    /**
     * Moves the registration to a new lease with this ttl, or with the nearest one that a lease can have. The incarnation stays the
     * same. After a failure the registration may be under the new lease or under an earlier one. One move at a time.
     */
    CompletableFuture<?> moveToLease(Duration ttl, long deadline) {
        Duration possible = RoutingTimeouts.clamp(ttl, MIN_TTL, Hold.LONGEST_TIME);
        return afterEarlierMoves(deadline)
                .thenCompose(nothing -> client.calls().hedge(deadline, node -> grantAt(node, possible)))
                .thenCompose(lease -> {
                    List<Long> earlier = List.copyOf(leases);
                    add(lease);
                    return client.calls()
                            .hedge(deadline, node -> moveAt(node, lease.getLease(), earlier))
                            .thenRun(() -> leases.removeAll(earlier));
                });
    }

    /**
     * Waits until the requests of earlier moves to another lease have ended, for at most half of the remaining time. A delayed request
     * could otherwise move the registration back to a lease that the next move revokes.
     */
    private CompletableFuture<?> afterEarlierMoves(long deadline) {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        EventLoop.Timer limit =
                loop.schedule(Duration.ofNanos((deadline - loop.nanoTime()) / 2), () -> ready.complete(null));
        loop.whenDone(movesEnded, (nothing, failure) -> {
            limit.cancel();
            ready.complete(null);
        });
        return ready;
    }

    private CompletableFuture<GrantLeaseResponse> grantAt(Node node, Duration ttl) {
        return confirm(node)
                .thenCompose(confirmed -> node.call(LeasesGrpc.getGrantMethod(), grant(ttl)))
                .thenApply(lease -> {
                    checkEpoch(node, lease.getHeader());
                    return lease;
                });
    }

    /**
     * Moves the registration to the lease, and revokes the earlier leases. The registry cannot make the move conditional on the
     * registration still existing, so a lookup checks that before and afterwards.
     */
    private CompletableFuture<Void> moveAt(Node node, long lease, List<Long> earlier) {
        RegisterRequest request = registration(lease).setSupersedes(incarnation).build();
        return confirm(node)
                .thenCompose(confirmed -> {
                    var moved = node.call(RegistryGrpc.getRegisterMethod(), request);
                    movesEnded = CompletableFuture.allOf(movesEnded, moved);
                    return moved;
                })
                .thenCompose(moved -> {
                    checkEpoch(node, moved.getHeader());
                    return revoke(node, earlier);
                })
                .thenCompose(revoked -> confirm(node));
    }

    /**
     * Ends the registration for good. Completes when the registry has answered, or the request timeout has passed. The requests are
     * then repeated until the leases have expired.
     */
    CompletableFuture<Void> end() {
        ended = true;
        long leasesEnd = loop.nanoTime() + longestTtlNanos;
        return client.release(
                holder.service(),
                this::revokeAll,
                () -> client.home().admits(epoch) && leasesEnd - loop.nanoTime() > 0);
    }

    private CompletableFuture<?> revokeAll(long deadline) {
        List<Long> all = List.copyOf(leases);
        return client.calls().hedge(deadline, node -> currentHolder(node).thenCompose(current -> revoke(node, all)));
    }

    private static CompletableFuture<Void> revoke(Node node, List<Long> ending) {
        return CompletableFuture.allOf(ending.stream()
                .map(lease -> node.call(
                                LeasesGrpc.getRevokeMethod(),
                                RevokeLeaseRequest.newBuilder().setLease(lease).build())
                        .exceptionallyCompose(failure -> Futures.hasReason(failure, Reason.LEASE_UNKNOWN)
                                ? CompletableFuture.completedFuture(null)
                                : CompletableFuture.failedFuture(failure)))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> confirm(Node node) {
        return currentHolder(node).thenAccept(current -> {
            if (ended || current.filter(this::isThis).isEmpty()) {
                throw LockContext.lost("it was released or taken over");
            }
        });
    }

    private CompletableFuture<Optional<ServiceInstance>> currentHolder(Node node) {
        return node.call(RegistryGrpc.getLookupMethod(), lookup(holder)).thenApply(found -> {
            checkEpoch(node, found.getHeader());
            return found.getInstancesList().stream().findAny().map(InstanceMapper::instance);
        });
    }

    private void checkEpoch(Node node, Header answer) {
        if (answer.getEpochId() != epoch.getEpochId()) {
            throw answer.getEpochOrdinal() > epoch.getEpochOrdinal()
                    ? LockContext.lost(Hold.RESTORED)
                    : LeaderCalls.otherCluster(node);
        }
    }

    private void add(GrantLeaseResponse lease) {
        leases.add(lease.getLease());
        longestTtlNanos = Math.max(
                longestTtlNanos, Duration.ofMillis(lease.getTtlMillis()).toNanos());
    }

    private long newestLease() {
        return leases.get(leases.size() - 1);
    }

    private RegisterRequest.Builder registration(long lease) {
        return RegisterRequest.newBuilder()
                .setInstance(InstanceMapper.instance(holder, LockInstances.NAMESPACE))
                .setLease(lease);
    }

    /** A linearizable lookup, which only a node with contact to the leader and a majority answers. */
    private static LookupRequest lookup(ServiceInstance holder) {
        return LookupRequest.newBuilder()
                .setNamespace(LockInstances.NAMESPACE)
                .setService(holder.service())
                .setId(LockInstances.HOLDER)
                .setAll(true)
                .build();
    }

    private static GrantLeaseRequest grant(Duration ttl) {
        return GrantLeaseRequest.newBuilder().setTtlMillis((int) ttl.toMillis()).build();
    }

    private static MusterException heldBy(String lock, ServiceInstance current, EventLoop loop) {
        long seconds = Math.max(
                0, (loop.epochMillis() - current.listing().registeredAt().toEpochMilli()) / 1_000);
        return new MusterException(
                Reason.CONFLICT,
                Fate.NOT_APPLIED,
                "lock " + lock + ": held by "
                        + current.metadata().getOrDefault(LockInstances.OWNER, "an unknown process") + " for " + seconds
                        + " s; wait longer, or release it there",
                current.listing().incarnation(),
                null);
    }
}
