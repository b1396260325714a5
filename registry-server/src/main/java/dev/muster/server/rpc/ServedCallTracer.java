// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.ClusterGrpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

/**
 * Tells the health checks that the client port works: it has completed a call successfully, or has received a further
 * message on a client's stream. Calls of other nodes and requests for the status do not count, because they keep coming
 * even if their senders get no answers. Thread-safe.
 */
final class ServedCallTracer extends ServerStreamTracer.Factory {
    private static final String API = "muster.v1.";
    private static final ServerStreamTracer IGNORED = new ServerStreamTracer() {};

    private final ServerStreamTracer counted;

    ServedCallTracer(Runnable onServed) {
        this.counted = new ServerStreamTracer() {
            @Override
            public void inboundMessage(int number) {
                if (number > 0) {
                    onServed.run();
                }
            }

            @Override
            public void streamClosed(Status status) {
                if (status.isOk()) {
                    onServed.run();
                }
            }
        };
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        boolean isOfClient = method.startsWith(API)
                && !method.startsWith(ClusterGrpc.SERVICE_NAME)
                && !headers.containsKey(Caller.FORWARDED);
        return isOfClient ? counted : IGNORED;
    }
}
