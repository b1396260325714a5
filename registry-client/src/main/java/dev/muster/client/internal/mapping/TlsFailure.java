// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Explains why a client and a node could not connect because of TLS. Stateless. */
final class TlsFailure {
    private static final String FILES = "--cacert, --cert and --key, or MUSTER_CACERT, MUSTER_CERT and MUSTER_KEY, or"
            + " MusterClient.Builder#tls, or muster.tls with Spring";

    /** In the message of Netty when the other side answers HTTP/2 with a TLS alert. */
    private static final String TLS_ALERT = "not SETTINGS. Hex dump for first 5 bytes: 1503";

    private static final String ALERT = "Received fatal alert: ";
    /** In the message of Netty when the other side does not answer with TLS. */
    private static final String NO_RECORD = "not an SSL/TLS record";

    private TlsFailure() {}

    /**
     * Returns what was wrong and what to configure; empty if the failure has another cause. The node has not received the
     * request then.
     */
    static Optional<String> explain(Throwable thrown) {
        Optional<String> explanation = Optional.empty();
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains(TLS_ALERT)) {
                return Optional.of("the node accepts only TLS (expected: " + FILES + ")");
            }
            if (cause instanceof CertificateExpiredException) {
                return Optional.of("the node is not accepted: " + cause.getMessage());
            }
            if (cause instanceof CertificateException) {
                return Optional.of("the certificate of the node is not accepted: " + cause.getMessage()
                        + " (expected: one that is valid and signed by an authority in --cacert, MUSTER_CACERT or the"
                        + " files of MusterClient.Builder#tls, or in muster.tls.ca with Spring)");
            }
            if (cause instanceof SSLException failure) {
                explanation = Optional.of(explain(String.valueOf(failure.getMessage())));
            }
        }
        return explanation;
    }

    /** Returns whether the node did not accept the certificate of this client. */
    static boolean isRefusal(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException
                    && String.valueOf(cause.getMessage()).contains(ALERT)) {
                return true;
            }
        }
        return false;
    }

    private static String explain(String message) {
        if (message.contains(NO_RECORD)) {
            return "the node does not use TLS (expected: tls.mode allow, prefer or require on the node, or a client"
                    + " without certificates)";
        }
        int alert = message.indexOf(ALERT);
        if (alert >= 0) {
            return "the node does not accept this client (" + message.substring(alert + ALERT.length())
                    + "; expected: a certificate that is valid and signed by an authority of the cluster, in " + FILES
                    + (message.endsWith("certificate_required")
                            ? "; a key of Ed25519 or P-521 needs tls.engine=jdk on the node"
                            : "")
                    + ")";
        }
        return "no TLS connection (" + message + ")";
    }
}
