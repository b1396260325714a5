// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import dev.muster.server.replica.Statuses;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.SessionsGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Set;

/**
 * Rejects calls of a caller that sends too many requests. Calls that renew leases, or renew or release locks, are counted but
 * never rejected, so that an overload neither removes healthy instances nor blocks locks. A session is slowed down by its {@link SessionHandler}. Thread-safe.
 */
public final class RateInterceptor implements ServerInterceptor {
    private static final Set<String> RENEWALS = Set.of(
            LeasesGrpc.getKeepAliveMethod().getFullMethodName(),
            LocksGrpc.getRenewMethod().getFullMethodName(),
            LocksGrpc.getReleaseMethod().getFullMethodName(),
            SessionsGrpc.getOpenMethod().getFullMethodName());

    private final RequestRateLimiter rates;

    public RateInterceptor(RequestRateLimiter rates) {
        this.rates = rates;
    }

    @Override
    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
            ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
        String account = Caller.current().account();
        if (RENEWALS.contains(call.getMethodDescriptor().getFullMethodName())) {
            rates.add(account, 1);
            return next.startCall(call, headers);
        }
        Duration wait = rates.tryAdd(account);
        if (wait.isZero()) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException status = ErrorStatus.of(rates.exceededBy(account, wait));
        call.close(status.getStatus(), Statuses.trailers(status));
        return new ServerCall.Listener<>() {};
    }
}
