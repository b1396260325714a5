// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls.authority;

import dev.muster.tls.CertificateNames;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * A certificate in a file. Immutable.
 *
 * @param file the file that contains it
 * @param subject its owner
 * @param authority whether it is the certificate of an authority
 * @param expires the end of its validity
 */
public record IssuedCertificate(Path file, Subject subject, boolean authority, Instant expires) {
    static IssuedCertificate of(Path file, X509Certificate certificate) {
        return new IssuedCertificate(
                file,
                new Subject(
                        commonName(certificate),
                        CertificateNames.node(certificate).isPresent(),
                        CertificateNames.hosts(certificate)),
                certificate.getBasicConstraints() >= 0,
                certificate.getNotAfter().toInstant());
    }

    /** Returns the time until it expires; negative if it has expired. */
    public Duration remaining(Instant now) {
        return Duration.between(now, expires);
    }

    private static String commonName(X509Certificate certificate) {
        String name = certificate.getSubjectX500Principal().getName();
        try {
            return new LdapName(name)
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> String.valueOf(part.getValue()))
                            .findFirst()
                            .orElse(name);
        } catch (InvalidNameException e) {
            return name;
        }
    }
}
