// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import dev.muster.tls.CertificateNames;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * What the certificate of a connection says about the other side. Immutable.
 *
 * @param isPresent whether the other side has presented a certificate
 * @param name the common name of its subject; empty if there is no certificate
 * @param node whether it identifies a node of the cluster
 */
public record PeerCertificate(boolean isPresent, String name, boolean node) {
    private static final PeerCertificate NONE = new PeerCertificate(false, "", false);
    private static final String KEY = PeerCertificate.class.getName();

    /** Returns the certificate of the connection of this call. It is parsed once for each connection. */
    public static PeerCertificate of(ServerCall<?, ?> call) {
        return of(call.getAttributes());
    }

    /** Returns the certificate of the gRPC connection with these attributes. */
    public static PeerCertificate of(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return session == null ? NONE : of(session);
    }

    /** Returns the certificate of a connection. */
    public static PeerCertificate of(SSLSession session) {
        if (session.getValue(KEY) instanceof PeerCertificate known) {
            return known;
        }
        PeerCertificate parsed = parse(session);
        session.putValue(KEY, parsed);
        return parsed;
    }

    private static PeerCertificate parse(SSLSession session) {
        try {
            X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
            return new PeerCertificate(
                    true,
                    CertificateNames.common(certificate),
                    CertificateNames.node(certificate).isPresent());
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            return NONE;
        }
    }
}
