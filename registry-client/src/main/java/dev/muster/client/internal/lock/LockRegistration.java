// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.internal.connection.UnaryCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLeaseResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registration that represents a held lock, and its lease. Confined to the event loop. */
final class LockRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(LockRegistration.class);

    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    /** The longest ttl of a lease. */
    static final Duration MAX_TTL = Duration.ofHours(1);

    private final RegisterRequest request;
    private final RegisterResponse response;
    private final UnaryCalls calls;
    private final EventLoop loop;

    /** The current lease comes last. Earlier ones are here until the registration is certainly not under them. */
    private final Deque<Long> leases = new ArrayDeque<>();

    LockRegistration(RegisterRequest request, RegisterResponse response, UnaryCalls calls, EventLoop loop) {
        this.request = request;
        this.response = response;
        this.calls = calls;
        this.loop = loop;
        leases.add(request.getLease());
    }

    long lease() {
        return leases.getLast();
    }

    long incarnation() {
        return response.getIncarnation();
    }

    long epochId() {
        return response.getHeader().getEpochId();
    }

    long epochOrdinal() {
        return response.getHeader().getEpochOrdinal();
    }

    /**
     * Moves the registration to a new lease with this ttl, or with the nearest one that a lease can have. The incarnation stays the
     * same. After a failure the registration may be under the new lease or under the earlier one.
     */
    CompletableFuture<RegisterResponse> moveToLease(Duration ttl) {
        CompletableFuture<RegisterResponse> moved = new CompletableFuture<>();
        Duration possible = ttl.compareTo(MIN_TTL) < 0 ? MIN_TTL : ttl.compareTo(MAX_TTL) > 0 ? MAX_TTL : ttl;
        GrantLeaseRequest grant = GrantLeaseRequest.newBuilder()
                .setTtlMillis((int) possible.toMillis())
                .build();
        Futures.whenDone(
                calls.write(LeasesGrpc.getGrantMethod(), grant),
                (granted, failure) -> loop.execute(() -> {
                    if (granted == null) {
                        moved.completeExceptionally(failure);
                    } else if (granted.getHeader().getEpochId() != epochId()) {
                        moved.completeExceptionally(leaveOtherCluster(calls));
                    } else {
                        registerUnder(granted.getLease(), moved);
                    }
                }));
        return moved;
    }

    private void registerUnder(long lease, CompletableFuture<RegisterResponse> moved) {
        leases.add(lease);
        RegisterRequest again = request.toBuilder()
                .clearAbsent()
                .setSupersedes(incarnation())
                .setLease(lease)
                .build();
        // Repeating this is safe: it refers to the incarnation, which no other process has.
        Futures.whenDone(
                calls.read(RegistryGrpc.getRegisterMethod(), again),
                (registered, failure) -> loop.execute(() -> {
                    if (registered == null) {
                        moved.completeExceptionally(failure);
                    } else if (registered.getHeader().getEpochId() != epochId()) {
                        moved.completeExceptionally(leaveOtherCluster(calls));
                    } else {
                        endLeasesBefore(lease);
                        moved.complete(registered);
                    }
                }));
    }

    private void endLeasesBefore(long lease) {
        while (leases.contains(lease) && leases.getFirst() != lease) {
            var unused = revoke(calls, leases.removeFirst());
        }
    }

    /** Ends the registration. Completes when the registry has answered. */
    CompletableFuture<Void> end() {
        return CompletableFuture.allOf(
                leases.stream().map(lease -> revoke(calls, lease)).toArray(CompletableFuture[]::new));
    }

    /** Selects another node after an answer of another cluster. Returns the failure of the call. */
    static MusterException leaveOtherCluster(UnaryCalls calls) {
        calls.changeNode();
        return new MusterException(
                MusterException.Reason.WRONG_CLUSTER,
                MusterException.Fate.NOT_APPLIED,
                "a node of another cluster has answered the request for a lock (expected: endpoints of one cluster, or of"
                        + " its successor after a restore)");
    }

    /** Ends a lease and thereby the registration under it. Repeating this is safe, because no other lock has this lease. */
    static CompletableFuture<RevokeLeaseResponse> revoke(UnaryCalls calls, long lease) {
        CompletableFuture<RevokeLeaseResponse> revoked = calls.read(
                LeasesGrpc.getRevokeMethod(),
                RevokeLeaseRequest.newBuilder().setLease(lease).build());
        Futures.whenDone(revoked, (answer, failure) -> {
            if (failure instanceof MusterException refused
                    && refused.reason() != MusterException.Reason.LEASE_UNKNOWN) {
                LOG.info("a lock was not released and ends with its lease {}: {}", lease, refused.getMessage());
            }
        });
        return revoked;
    }
}
