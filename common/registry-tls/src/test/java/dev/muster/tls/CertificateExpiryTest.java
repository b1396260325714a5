// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateExpiryTest {
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    private Path folder;

    private List<X509Certificate> chain = List.of();
    private Instant expiry = Instant.EPOCH;

    @BeforeEach
    void createCertificate() throws IOException {
        new TlsFolder(folder).create(List.of(Subject.node("n1", List.of("localhost"))), Instant.now(), DAY);
        chain = PemFile.readCertificates(folder.resolve("n1.pem"));
        expiry = CertificateExpiry.first(chain);
    }

    @Test
    void anExpiredCertificateIsNamedWithItsDateAndTheRemedy() {
        assertThatThrownBy(() -> CertificateExpiry.check(chain.toArray(X509Certificate[]::new), expiry.plusSeconds(1)))
                .hasMessage("the certificate of n1 expired on " + expiry
                        + "; renew it with 'hosts.sh renew', or with 'muster tls renew' and a copy of the new files");
    }

    @Test
    void aClockThatIsBehindIsNamed() {
        Instant begin = chain.get(0).getNotBefore().toInstant();
        assertThatThrownBy(() -> CertificateExpiry.check(chain.toArray(X509Certificate[]::new), begin.minusSeconds(60)))
                .hasMessage("the certificate of n1 is valid from " + begin + " on, but the clock of this host says "
                        + begin.minusSeconds(60) + "; correct the clock");
    }

    @Test
    void theLogWarnsOnceADayAndWhenTheCertificateExpires() {
        List<String> lines = new ArrayList<>();
        ExpiryLog log = new ExpiryLog("n1.pem", lines::add);
        log.check(chain, expiry.minus(DAY.multipliedBy(15)));
        assertThat(lines).isEmpty();

        log.check(chain, expiry.minus(DAY.multipliedBy(13)));
        log.check(chain, expiry.minus(DAY.multipliedBy(13)).plusSeconds(5));
        log.check(chain, expiry.minusSeconds(5));
        log.check(chain, expiry.plusSeconds(5));
        log.check(chain, expiry.plusSeconds(10));

        assertThat(lines).hasSize(3);
        assertThat(lines.get(0)).startsWith("the certificate in n1.pem expires on " + expiry);
        assertThat(lines.get(2)).startsWith("the certificate in n1.pem expired on " + expiry);
    }
}
