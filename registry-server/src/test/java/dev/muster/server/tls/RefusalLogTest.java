// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.CapturedLog;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RefusalLogTest {
    @Test
    void onlyAnExpiredCertificateBecomesAnEventOnceAMinute() {
        List<String> events = new ArrayList<>();
        RefusalLog refusals = new RefusalLog("events", () -> 0, events::add);
        InetSocketAddress peer = InetSocketAddress.createUnresolved("alpha", 1);

        refusals.onHandshakeFailure(peer, new SSLException("unknown authority"));
        refusals.onHandshakeFailure(peer, new SSLException(new CertificateExpiredException("first")));
        refusals.onHandshakeFailure(peer, new SSLException(new CertificateExpiredException("second")));

        assertThat(events).containsExactly("has refused a client at alpha: first");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Received fatal alert: certificate_unknown",
                "error:10000418:SSL routines:OPENSSL_internal:TLSV1_ALERT_UNKNOWN_CA"
            })
    void alertOfThePeerIsNoRefusalOfThisNode(String message) {
        try (CapturedLog log = new CapturedLog()) {
            new RefusalLog("alerted", () -> 0)
                    .onHandshakeFailure(InetSocketAddress.createUnresolved("alpha", 1), new SSLException(message));

            assertThat(log.containing("the alerted port"))
                    .singleElement()
                    .asString()
                    .contains("has been refused in the TLS handshake by alpha: " + message);
        }
    }

    @Test
    void manyRefusalsMakeOneLineInEachInterval() {
        AtomicLong nanos = new AtomicLong();
        RefusalLog refusals = new RefusalLog("test", nanos::get);
        InetSocketAddress peer = InetSocketAddress.createUnresolved("alpha", 1);
        try (CapturedLog log = new CapturedLog()) {
            refusals.onHandshakeFailure(peer, new ClosedChannelException());
            for (int i = 0; i < 500; i++) {
                refusals.onHandshakeFailure(peer, new SSLException("name\n" + i));
            }
            nanos.addAndGet(RefusalLog.INTERVAL.toNanos());
            refusals.onHandshakeFailure(peer, new SSLException("later"));

            assertThat(log.containing("the test port"))
                    .containsExactly(
                            "the test port has refused the TLS handshake of alpha: name?0",
                            "the test port has refused the TLS handshake of alpha: later"
                                    + " (499 more since the last such line)");
        }
    }
}
