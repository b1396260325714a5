// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.LockInstanceNames;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.lock.LockTable;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ListLocksResponse;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.ReleaseLockResponse;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.RenewLockResponse;
import dev.muster.v1.RevokeLockRequest;
import dev.muster.v1.RevokeLockResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The gRPC service for locks. Thread-safe. */
public final class LockService extends LocksGrpc.LocksImplBase {
    private final Replica replica;
    private final LockTable locks;

    public LockService(Replica replica, LockTable locks) {
        this.replica = replica;
        this.locks = locks;
    }

    @Override
    public void acquire(AcquireLockRequest request, StreamObserver<AcquireLockResponse> observer) {
        serve(observer, rules -> rules.locks().acquire(request), stamp -> locks.acquire(withDefaults(request), stamp));
    }

    @Override
    public void renew(RenewLockRequest request, StreamObserver<RenewLockResponse> observer) {
        serve(observer, rules -> rules.locks().renew(request), stamp -> locks.renew(request, stamp));
    }

    @Override
    public void release(ReleaseLockRequest request, StreamObserver<ReleaseLockResponse> observer) {
        serve(observer, rules -> rules.locks().release(request), stamp -> locks.release(request, stamp));
    }

    @Override
    public void revoke(RevokeLockRequest request, StreamObserver<RevokeLockResponse> observer) {
        serve(observer, rules -> rules.locks().revoke(request), stamp -> locks.revoke(request, requestKey(), stamp));
    }

    @Override
    public void list(ListLocksRequest request, StreamObserver<ListLocksResponse> observer) {
        UnaryCallCompleter.untilCancelled(observer, () -> {
            replica.rules().locks().list(request);
            Visibility visibility =
                    new Visibility(replica.state().access(), Caller.current().identity());
            return locks.list(request, name -> visibility.includes(LockInstanceNames.NAMESPACE, name));
        });
    }

    private <R> void serve(
            StreamObserver<R> observer, Consumer<Validation> rule, Function<Stamp, CompletableFuture<R>> call) {
        UnaryCallCompleter.untilCancelled(observer, () -> {
            rule.accept(replica.rules());
            return call.apply(Caller.current().stamp());
        });
    }

    /**
     * Fills in the default owner and the default contender id. The contender id is derived from the idempotency key and
     * the fields of the request, so that a retry counts as the same contender for the lock.
     */
    private static AcquireLockRequest withDefaults(AcquireLockRequest request) {
        Caller caller = Caller.current();
        AcquireLockRequest.Builder complete = request.toBuilder();
        if (request.getOwner().isEmpty()) {
            complete.setOwner(caller.stamp().getPrincipal());
        }
        String key = requestKey();
        if (request.getContender().isEmpty() && !key.isEmpty()) {
            long both = Fingerprint.mix(Fingerprint.of(key), Fingerprint.of(complete.build()));
            complete.setContender("given-by-request-" + Long.toHexString(both));
        }
        return complete.build();
    }

    private static String requestKey() {
        String key = Caller.current().requestKey();
        Validation.requestKey(key);
        return key;
    }
}
