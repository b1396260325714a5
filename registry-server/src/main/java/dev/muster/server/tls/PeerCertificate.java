// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import dev.muster.tls.CertificateExpiry;
import dev.muster.tls.CertificateNames;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * What the certificate of a connection says about the other side. Immutable.
 *
 * @param isPresent whether the other side has presented a certificate
 * @param name the common name of its subject; empty if there is no certificate
 * @param node whether it identifies a node of the cluster
 * @param beginMillis the first moment at which the certificate of the chain that expires first is valid, since 1970
 * @param expiryMillis the last moment at which all certificates of the presented chain are valid, since 1970
 */
public record PeerCertificate(boolean isPresent, String name, boolean node, long beginMillis, long expiryMillis) {
    static final PeerCertificate NONE = new PeerCertificate(false, "", false, 0, Long.MAX_VALUE);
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

    boolean isExpiredAt(long millis) {
        return millis > expiryMillis;
    }

    String describeExpiry() {
        return "the certificate of " + name + " expired on " + Instant.ofEpochMilli(expiryMillis);
    }

    private static PeerCertificate parse(SSLSession session) {
        try {
            List<X509Certificate> chain = Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
            X509Certificate certificate = chain.get(0);
            return new PeerCertificate(
                    true,
                    CertificateNames.common(certificate),
                    CertificateNames.node(certificate).isPresent(),
                    Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter))
                            .getNotBefore()
                            .toInstant()
                            .toEpochMilli(),
                    CertificateExpiry.first(chain).toEpochMilli());
        } catch (SSLPeerUnverifiedException withoutCertificate) {
            return NONE;
        }
    }
}
