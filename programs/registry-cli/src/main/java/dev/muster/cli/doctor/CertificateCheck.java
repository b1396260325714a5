// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.config.FileProblem;
import dev.muster.tls.CertificateExpiry;
import dev.muster.tls.CertificateNames;
import dev.muster.tls.PemFile;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks the certificates of a program: whether it can read them, they belong together, are trusted, and are valid for long.
 *
 * @param node the node that uses the certificates; empty for those of a client
 */
record CertificateCheck(TlsFiles files, Optional<String> node, Clock clock) implements DoctorCheck {
    private static final String SUBJECT = "certificates";
    private static final String COPY =
            "copy the certificate, its key and ca.pem again from the folder in which 'muster tls' has created them";

    @Override
    public List<Finding> run() {
        try {
            Optional<Finding> authorities = expiry(
                    "in " + files.authorities(),
                    PemFile.readCertificates(files.authorities()),
                    Comparator.reverseOrder(),
                    "replace the authority with 'hosts.sh renew --authority', or with 'muster tls renew --authority'");
            if (authorities.isPresent() || files.certificate().isEmpty()) {
                return authorities.stream().toList();
            }
            Path file = files.certificate().get();
            List<X509Certificate> chain = PemFile.readCertificates(file);
            PemFile.readKey(files.key().orElseThrow(), chain.get(0));
            Optional<Finding> own = expiry("in " + file, chain, Comparator.naturalOrder(), "");
            return (own.isPresent() ? own : checkTrust(file)).stream().toList();
        } catch (IOException e) {
            return List.of(Finding.problem(SUBJECT, FileProblem.text(e), COPY));
        }
    }

    private Optional<Finding> checkTrust(Path file) throws IOException {
        if (node.isEmpty()) {
            TlsCredentials.load(files);
            return Optional.empty();
        }
        List<String> owners =
                CertificateNames.nodes(TlsCredentials.loadNode(files).chain().get(0));
        return owners.contains(node.get())
                ? Optional.empty()
                : Optional.of(Finding.problem(
                        SUBJECT,
                        file + " is the certificate of node " + String.join(", ", owners) + ", not of " + node.get(),
                        COPY));
    }

    /**
     * Returns a finding if the decisive certificate expires soon or has expired. That is the certificate whose expiry time comes first
     * in {@code order}.
     *
     * @param remedy the remedy of the finding; empty to use the remedy in the expiry warning
     */
    private Optional<Finding> expiry(
            String owner, List<X509Certificate> certificates, Comparator<Instant> order, String remedy) {
        Instant now = clock.instant();
        Instant expiry = certificates.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(order)
                .orElseThrow();
        return CertificateExpiry.warning(owner, expiry, now)
                .map(message -> Finding.ofMessage(
                        expiry.isBefore(now) ? Severity.PROBLEM : Severity.WARNING, SUBJECT, message, remedy))
                .map(finding -> remedy.isEmpty()
                        ? finding
                        : new Finding(finding.severity(), SUBJECT, finding.problem(), remedy));
    }
}
