// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * The names in the extension "subject alternative name" of a certificate. The certificate of a node contains the URI
 * {@code muster://node/NAME}. Stateless.
 */
public final class CertificateNames {
    /** Starts the URI that identifies a node. The name of the node follows. */
    public static final String NODE_URI = "muster://node/";

    /** The common name of the authorities that {@code muster tls} creates. */
    public static final String OWN_AUTHORITY = "Muster CA";

    private static final int DNS_NAME = 2;
    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    private CertificateNames() {}

    /** Returns the name of the first node that owns the certificate; empty if its owner is not a node. */
    public static Optional<String> node(X509Certificate certificate) {
        return nodes(certificate).stream().findFirst();
    }

    /** Returns the names of all nodes that share the certificate, as the pods of a StatefulSet do. */
    public static List<String> nodes(X509Certificate certificate) {
        return names(certificate, URI).stream()
                .filter(uri -> uri.startsWith(NODE_URI))
                .map(uri -> uri.substring(NODE_URI.length()))
                .toList();
    }

    /** Returns the common name of the subject; empty if it has none. */
    public static String common(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> String.valueOf(part.getValue()))
                            .findFirst()
                            .orElse("");
        } catch (InvalidNameException e) {
            return "";
        }
    }

    /** Returns the DNS names and IP addresses. */
    public static List<String> hosts(X509Certificate certificate) {
        return Stream.concat(names(certificate, DNS_NAME).stream(), names(certificate, IP_ADDRESS).stream())
                .distinct()
                .toList();
    }

    /** Returns the names of one type; none if the extension is missing or malformed. */
    private static List<String> names(X509Certificate certificate, int type) {
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            return all == null
                    ? List.of()
                    : all.stream()
                            .filter(name -> name.get(0).equals(type))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }
}
