// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Reason;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.util.Optional;

/** Refuses the calls of clients while the state is {@linkplain Replica#belowFloor below the floor}, except for the status. Thread-safe. */
record FloorInterceptor(Replica replica) implements ServerInterceptor {
    private static final String STATUS = ClusterGrpc.getStatusMethod().getFullMethodName();

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Optional<String> reason = replica.belowFloor();
        if (reason.isEmpty() || call.getMethodDescriptor().getFullMethodName().equals(STATUS)) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException refusal = Statuses.of(ReplicaException.of(
                Reason.REASON_UNAVAILABLE, "node " + replica.node() + " does not serve, because " + reason.get()));
        call.close(refusal.getStatus(), Statuses.trailers(refusal));
        return new ServerCall.Listener<>() {};
    }
}
