// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Tells people when a certificate expires or has expired, and how to renew it. Stateless. */
public final class CertificateExpiry {
    private static final Duration SOON = Duration.ofDays(14);
    private static final String REMEDY =
            "; renew it with 'hosts.sh renew', or with 'muster tls renew' and a copy of the new files";

    private CertificateExpiry() {}

    /** Returns a warning if the certificate of this owner expires within two weeks or has expired. */
    public static Optional<String> warning(String owner, Instant expiry, Instant now) {
        return expiry.isAfter(now.plus(SOON)) ? Optional.empty() : Optional.of(text(owner, expiry, now));
    }

    /**
     * Returns what is wrong with the certificate in the files of this program if it has expired. Ignores a pipe, because a
     * second read would block.
     */
    public static Optional<String> problem(TlsFiles files, Instant now) {
        try {
            return files.certificate().filter(Files::isRegularFile).isEmpty()
                    ? Optional.empty()
                    : Optional.of(first(
                                    PemFile.readCertificates(files.certificate().get())))
                            .filter(expiry -> expiry.isBefore(now))
                            .map(expiry -> text("in " + files.certificate().get(), expiry, now));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Throws an exception with a message for people if one of the certificates has expired or is not valid yet. */
    static void check(X509Certificate[] chain, Instant now) throws CertificateException {
        for (X509Certificate certificate : chain) {
            String owner = "of " + CertificateNames.common(certificate);
            Instant expiry = certificate.getNotAfter().toInstant();
            if (expiry.isBefore(now)) {
                throw new CertificateExpiredException(text(owner, expiry, now));
            }
            Instant begin = certificate.getNotBefore().toInstant();
            if (begin.isAfter(now)) {
                throw new CertificateNotYetValidException("the certificate " + owner + " is valid from " + begin
                        + " on, but the clock of this host says " + now.truncatedTo(ChronoUnit.SECONDS)
                        + "; correct the clock");
            }
        }
    }

    /** Returns the earliest expiry time among the certificates. */
    public static Instant first(List<X509Certificate> chain) {
        return Collections.min(chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .toList());
    }

    private static String text(String owner, Instant expiry, Instant now) {
        return "the certificate " + owner + (expiry.isBefore(now) ? " expired on " : " expires on ")
                + expiry.truncatedTo(ChronoUnit.SECONDS) + REMEDY;
    }
}
