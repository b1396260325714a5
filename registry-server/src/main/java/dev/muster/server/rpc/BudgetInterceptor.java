// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.memory.MemoryBudget;
import dev.muster.server.replica.Statuses;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.SessionsGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.util.function.BiFunction;

/**
 * Counts the calls of the client port in the {@link MemoryBudget}, and refuses a new one for which it has no room. Calls of other nodes
 * are exempt, because the cluster needs them. Thread-safe.
 */
final class BudgetInterceptor implements ServerInterceptor {
    /** Estimated heap bytes per call, including a short message. */
    static final int CALL_BYTES = 2 * 1024;

    private static final String PEERS = "muster.internal.";

    private final MemoryBudget budget;
    private final BiFunction<ServerCall<?, ?>, Metadata, Runnable> aborts;

    /** {@code aborts} returns a task that ends a call and discards its buffers; see {@link CallAborter}. */
    BudgetInterceptor(MemoryBudget budget, BiFunction<ServerCall<?, ?>, Metadata, Runnable> aborts) {
        this.budget = budget;
        this.aborts = aborts;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (method.getFullMethodName().startsWith(PEERS)) {
            return next.startCall(call, headers);
        }
        MemoryBudget.Share share = addsClient(method) ? budget.forClient(CALL_BYTES) : budget.forCall(CALL_BYTES);
        if (share == null) {
            StatusRuntimeException refusal = BudgetedCall.status(method, budget.refusal("a further call"));
            call.close(refusal.getStatus(), Statuses.trailers(refusal));
            return new ServerCall.Listener<>() {};
        }
        BudgetedCall<Q, R> counted = new BudgetedCall<>(call, budget, share, aborts.apply(call, headers));
        try {
            return counted.observe(next.startCall(counted, headers));
        } catch (RuntimeException defect) {
            share.close();
            throw defect;
        }
    }

    /**
     * Whether the call is charged like a new client because it is long-lived: a stream, or a wait for a lock. Session
     * streams are not, because a client that loses its stream needs a new one to renew its lease.
     */
    private static boolean addsClient(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodType.UNARY
                ? method.getFullMethodName().equals(LocksGrpc.getAcquireMethod().getFullMethodName())
                : !SessionsGrpc.SERVICE_NAME.equals(method.getServiceName());
    }
}
