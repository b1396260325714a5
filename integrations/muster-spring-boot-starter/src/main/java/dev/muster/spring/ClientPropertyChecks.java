// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.ClientOptions;
import dev.muster.config.TokenFile;
import dev.muster.tls.PemFile;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Validates the client's properties one at a time, so that an error can name the invalid property. Stateless. */
final class ClientPropertyChecks {
    /** A valid placeholder for a duration that is checked later. */
    private static final Duration VALID = Duration.ofSeconds(10);

    private ClientPropertyChecks() {}

    private interface Rule {
        void apply() throws IOException;
    }

    /** Throws {@link InvalidConfigurationPropertyValueException} for the first property that is invalid. */
    static void check(MusterProperties properties) {
        List<String> endpoints = properties.endpoints();
        Duration ttl = properties.sessionTtl();
        Duration timeout = properties.requestTimeout();
        check("muster.endpoints", endpoints, () -> checkOptions(endpoints, VALID, VALID));
        check("muster.session-ttl", ttl, () -> checkOptions(endpoints, ttl, VALID));
        check("muster.request-timeout", timeout, () -> checkOptions(endpoints, ttl, timeout));
        Path tokenFile = properties.tokenFile();
        if (tokenFile != null) {
            check("muster.token-file", tokenFile, () -> TokenFile.open(tokenFile, System::nanoTime, warning -> {}));
        }
        checkTls(properties.tls());
    }

    private static void check(String property, Object value, Rule rule) {
        try {
            rule.apply();
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(property, value, e.getMessage());
        } catch (IOException e) {
            throw new InvalidConfigurationPropertyValueException(property, value, "the TLS files cannot be used: " + e);
        }
    }

    private static void checkOptions(List<String> endpoints, Duration ttl, Duration timeout) {
        var unused = new ClientOptions(endpoints, "", "", ttl, timeout, Optional.empty());
    }

    private static void checkTls(MusterProperties.Tls tls) {
        Rule complete = () -> TlsFiles.parse(tls.ca(), tls.cert(), tls.key());
        if (tls.ca().isEmpty()) {
            check("muster.tls.ca", tls.ca(), complete);
            return;
        }
        check("muster.tls.key", tls.key(), complete);
        Path ca = Path.of(tls.ca());
        check("muster.tls.ca", tls.ca(), () -> PemFile.readCertificates(ca));
        if (!tls.cert().isEmpty()) {
            Path cert = Path.of(tls.cert());
            check("muster.tls.cert", tls.cert(), () -> PemFile.readCertificates(cert));
            check("muster.tls.key", tls.key(), () -> TlsCredentials.load(TlsFiles.of(ca, cert, Path.of(tls.key()))));
        }
    }
}
