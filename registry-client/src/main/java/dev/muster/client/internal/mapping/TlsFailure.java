// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * Why a client and a node could not connect because of TLS. The JDK and Netty tell that only in their messages. Immutable.
 *
 * @param explanation what was wrong, and what to configure
 */
public record TlsFailure(Kind kind, String explanation) {
    /** Which side has rejected the TLS handshake, if any. */
    public enum Kind {
        /** The node does not accept the certificate of this client. */
        CLIENT_REFUSED,
        /** This client does not accept the certificate of the node, or only one of them uses TLS. */
        MISMATCH,
        /** Any other failure, such as a timeout. */
        OTHER
    }

    private static final String FILES = "--cacert, --cert and --key, or MUSTER_CACERT, MUSTER_CERT and MUSTER_KEY, or"
            + " MusterClient.Builder#tls, or muster.tls with Spring";

    /** Part of Netty's error message when the peer answers plaintext HTTP/2 with a TLS alert. */
    private static final String TLS_ALERT = "not SETTINGS. Hex dump for first 5 bytes: 1503";

    private static final String ALERT = "Received fatal alert: ";
    /** Part of Netty's error message when the peer does not answer with TLS. */
    private static final String NO_RECORD = "not an SSL/TLS record";

    /** Classifies an exception; empty if TLS is not its cause. After a TLS failure, the node has not received the request. */
    static Optional<TlsFailure> of(Throwable thrown) {
        Optional<TlsFailure> found = Optional.empty();
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains(TLS_ALERT)) {
                return Optional.of(mismatch("the node accepts only TLS (expected: " + FILES + ")"));
            }
            if (cause instanceof CertificateExpiredException) {
                return Optional.of(mismatch("the node is not accepted: " + cause.getMessage()));
            }
            if (cause instanceof CertificateException) {
                return Optional.of(mismatch("the certificate of the node is not accepted: " + cause.getMessage()
                        + " (expected: one that is valid and signed by an authority in --cacert, MUSTER_CACERT or the"
                        + " files of MusterClient.Builder#tls, or in muster.tls.ca with Spring)"));
            }
            if (cause instanceof SSLException failure) {
                found = Optional.of(ofMessage(String.valueOf(failure.getMessage())));
            }
        }
        return found;
    }

    private static TlsFailure mismatch(String explanation) {
        return new TlsFailure(Kind.MISMATCH, explanation);
    }

    private static TlsFailure ofMessage(String message) {
        if (message.contains(NO_RECORD)) {
            return mismatch(
                    "the node does not use TLS (expected: tls.mode allow, prefer or require on the node, or a client"
                            + " without certificates)");
        }
        int alert = message.indexOf(ALERT);
        if (alert >= 0) {
            return new TlsFailure(
                    Kind.CLIENT_REFUSED,
                    "the node does not accept this client (" + message.substring(alert + ALERT.length())
                            + "; expected: a certificate that is valid and signed by an authority of the cluster, in "
                            + FILES
                            + (message.endsWith("certificate_required")
                                    ? "; a key of Ed25519 or P-521 needs tls.engine=jdk on the node"
                                    : "")
                            + ")");
        }
        return new TlsFailure(Kind.OTHER, "no TLS connection (" + message + ")");
    }
}
