// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.rpc.access.Caller;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.KeyspacesGrpc;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.Reason;
import dev.muster.v1.RegistryGrpc;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * A forwarded call that this node retries once if the leader changes while it runs: the renewal of a lease or a lock,
 * or a write with an idempotency key. Without the retry, the caller would attribute the failure to this node, and try
 * other nodes, including the lost leader. Thread-safe.
 */
final class RepeatableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private static final Set<String> RENEWALS = Set.of(
            LeasesGrpc.getKeepAliveMethod().getFullMethodName(),
            LocksGrpc.getRenewMethod().getFullMethodName());

    /** The gRPC services whose writes are executed only once for each idempotency key. */
    private static final Set<String> KEYED_SERVICES =
            Set.of(RegistryGrpc.SERVICE_NAME, LeasesGrpc.SERVICE_NAME, KeyspacesGrpc.SERVICE_NAME);

    private static final Set<Reason> FAILOVER_ERRORS =
            Set.of(Reason.REASON_NOT_LEADER, Reason.REASON_UNAVAILABLE, Reason.REASON_UNKNOWN_OUTCOME);

    private final BooleanSupplier hasSuccessor;
    private final BiConsumer<DeferredListener<Q>, ServerCall<Q, R>> repeat;
    private final DeferredListener<Q> secondAttempt = new DeferredListener<>();
    private volatile boolean hasBegunResponse;

    /**
     * Creates a call that can be retried. {@code hasSuccessor} tells whether a newer leader is known. {@code repeat}
     * routes the call again, and resumes the given listener, which has buffered the request.
     */
    RepeatableCall(
            ServerCall<Q, R> call,
            BooleanSupplier hasSuccessor,
            BiConsumer<DeferredListener<Q>, ServerCall<Q, R>> repeat) {
        super(call);
        this.hasSuccessor = hasSuccessor;
        this.repeat = repeat;
    }

    static boolean isSafeToRepeat(MethodDescriptor<?, ?> method, Caller caller) {
        return RENEWALS.contains(method.getFullMethodName())
                || (!caller.requestKey().isEmpty() && KEYED_SERVICES.contains(method.getServiceName()));
    }

    /** Returns the listener that gRPC has to call in place of that of the first attempt. */
    ServerCall.Listener<Q> observe(ServerCall.Listener<Q> firstAttempt) {
        return new SimpleForwardingServerCallListener<>(firstAttempt) {
            private boolean hasRequest;

            @Override
            public void onMessage(Q message) {
                if (!hasRequest) {
                    hasRequest = true;
                    secondAttempt.onMessage(message);
                }
                super.onMessage(message);
            }

            @Override
            public void onHalfClose() {
                secondAttempt.onHalfClose();
                super.onHalfClose();
            }

            @Override
            public void onReady() {
                secondAttempt.onReady();
                super.onReady();
            }

            @Override
            public void onCancel() {
                secondAttempt.onCancel();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                secondAttempt.onComplete();
                super.onComplete();
            }
        };
    }

    @Override
    public void sendHeaders(Metadata headers) {
        hasBegunResponse = true;
        super.sendHeaders(headers);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Optional<Reason> failover = hasBegunResponse
                ? Optional.empty()
                : ErrorStatus.error(status.asRuntimeException(trailers))
                        .map(Error::getReason)
                        .filter(FAILOVER_ERRORS::contains);
        if (failover.isEmpty() || !hasSuccessor.getAsBoolean()) {
            super.close(status, trailers);
        } else {
            repeat.accept(
                    secondAttempt,
                    failover.get() == Reason.REASON_UNKNOWN_OUTCOME ? failingAs(status, trailers) : delegate());
        }
    }

    /**
     * Wraps the call so that a failure of the second attempt is reported as the unknown outcome of the first. A refusal
     * of the second attempt does not prove that the first one had no effect.
     */
    private ServerCall<Q, R> failingAs(Status unknown, Metadata itsTrailers) {
        return new SimpleForwardingServerCall<>(delegate()) {
            @Override
            public void close(Status status, Metadata trailers) {
                super.close(status.isOk() ? status : unknown, status.isOk() ? trailers : itsTrailers);
            }
        };
    }
}
