// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.Statuses;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.Reason;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;

/**
 * Rejects calls without a client certificate in a cluster that requires certificates, as long as its access is open.
 * The TLS handshake does not reject all such clients: the HTTP port accepts connections without a certificate, because
 * browsers have none, and the client port can do so for xDS. Once access is restricted, this class passes all calls,
 * and the access rules decide what a caller without credentials may do. Thread-safe.
 */
public final class CertificateRule implements ServerInterceptor {
    private final NodeTls tls;
    private final Authenticator authenticator;

    public CertificateRule(NodeTls tls, Authenticator authenticator) {
        this.tls = tls;
        this.authenticator = authenticator;
    }

    @Override
    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
            ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
        if (!rejects(headers.containsKey(Caller.CERTIFICATE))) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException denied = Statuses.of(rejection());
        call.close(denied.getStatus(), Statuses.trailers(denied));
        return new ServerCall.Listener<>() {};
    }

    /** Whether the calls of this caller are rejected because it has no certificate. */
    boolean rejects(boolean hasCertificate) {
        return tls.requiresCertificates() && !hasCertificate && authenticator.isOpen();
    }

    /** Returns the error for a caller that is rejected. */
    ReplicaException rejection() {
        return authenticator.knowsRules()
                ? ReplicaException.of(
                        Reason.REASON_UNAUTHENTICATED,
                        "this cluster accepts only clients with a certificate; nothing was executed; present one, or ask an"
                                + " operator to restrict the access, after which tokens are accepted")
                : ReplicaException.of(
                        Reason.REASON_UNAVAILABLE,
                        "this node does not know the access rules of its cluster yet; nothing was executed; try again");
    }
}
