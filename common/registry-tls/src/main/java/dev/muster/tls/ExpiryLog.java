// SPDX-License-Identifier: Apache-2.0
package dev.muster.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Logs a warning once a day if the certificate of this program expires soon or has expired. The first warning after the expiry is not
 * delayed. Not thread-safe.
 */
final class ExpiryLog {
    private static final Duration INTERVAL = Duration.ofDays(1);

    private final String file;
    private final Consumer<String> log;
    private Instant next = Instant.MIN;
    private boolean expired;

    ExpiryLog(String file, Consumer<String> log) {
        this.file = file;
        this.log = log;
    }

    void check(List<X509Certificate> chain, Instant now) {
        if (chain.isEmpty()) {
            return;
        }
        Instant expiry = CertificateExpiry.first(chain);
        boolean expiredNow = expiry.isBefore(now);
        Optional<String> warning = CertificateExpiry.warning("in " + file, expiry, now);
        if (warning.isPresent() && (!now.isBefore(next) || expiredNow != expired)) {
            log.accept(warning.get());
            next = now.plus(INTERVAL);
        }
        expired = expiredNow;
    }
}
