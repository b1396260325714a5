// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.bridge.xds.v3.AggregatedDiscoveryServiceGrpc;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.server.tls.PeerCertificate;
import dev.muster.v1.Reason;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Guards a client port that requires a certificate from every client except xDS clients. The TLS handshake cannot tell
 * them apart, so it admits everybody. A connection without a certificate can then call only the xDS method, as a caller
 * without credentials. Such connections may use half of the connection limit, so that they cannot shut out nodes and
 * other clients. Thread-safe.
 *
 * <p>xDS clients need this exemption because gRPC for Java presents no certificate to an xDS server, and most bootstrap
 * files have no place for a token. The guard intercepts the whole server, so it also protects any service that is added
 * later. The exemption is off by default, so that an upgrade does not weaken {@code tls.mode=require}.
 */
final class AnonymousXdsGuard extends ServerTransportFilter implements ServerInterceptor {
    private static final String XDS =
            AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod().getFullMethodName();
    /** Marks the connections without a certificate, which count towards the limit for such connections. */
    private static final Attributes.Key<Boolean> ANONYMOUS = Attributes.Key.create("muster-anonymous");

    private final IntSupplier maxConnections;
    private final Consumer<SocketAddress> closer;
    private final AtomicInteger connections = new AtomicInteger();

    /**
     * Creates the guard.
     *
     * @param maxConnections the limit of the whole port
     * @param closer closes the connection from this address
     */
    AnonymousXdsGuard(IntSupplier maxConnections, Consumer<SocketAddress> closer) {
        this.maxConnections = maxConnections;
        this.closer = closer;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (PeerCertificate.of(call).isPresent()) {
            return next.startCall(call, headers);
        }
        if (call.getMethodDescriptor().getFullMethodName().equals(XDS)) {
            // Drops the headers, so that a token cannot replace the certificate.
            return next.startCall(call, new Metadata());
        }
        StatusRuntimeException refused = Statuses.of(ReplicaException.of(
                Reason.REASON_UNAUTHENTICATED,
                "this port serves only xDS to clients without a certificate, also if they have a token; nothing was executed;"
                        + " present a certificate from the authority of the cluster"));
        call.close(refused.getStatus(), Statuses.trailers(refused));
        return new ServerCall.Listener<>() {};
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        if (PeerCertificate.of(connection).isPresent()) {
            return connection;
        }
        SocketAddress client = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (connections.incrementAndGet() > maxConnections.getAsInt() / 2 && client != null) {
            closer.accept(client);
        }
        return connection.toBuilder().set(ANONYMOUS, true).build();
    }

    /** Uncounts an anonymous connection. The attributes are null if the connection never became ready. */
    @Override
    public void transportTerminated(@Nullable Attributes connection) {
        if (connection != null && connection.get(ANONYMOUS) != null) {
            connections.decrementAndGet();
        }
    }
}
