// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import dev.muster.server.task.MessageThrottle;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why handshakes at a port have failed, or why it has closed connections. Each kind of failure gets at most one
 * line in {@link #INTERVAL}, whatever the number of clients. Thread-safe.
 *
 * <p>A line contains the peer's address, the reason, and the number of lines that were suppressed before it. Closing a
 * connection for an expired certificate is logged at the level INFO, because it also happens if the client has renewed
 * its certificate in time.
 */
final class RefusalLog {
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final int MAX_REASON_CHARS = 300;

    /** Characters that are replaced in log lines, because the peer controls the names in its certificate. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    /** How the JDK and BoringSSL report an alert of the other side. Neither has a public type for that. */
    private static final Pattern RECEIVED_ALERT = Pattern.compile("Received fatal alert: |:(SSLV3|TLSV1)_ALERT_");

    private final String port;
    private final LongSupplier nanos;
    private final Consumer<String> events;
    private final MessageThrottle eventThrottle;
    private final Line refusals = new Line(LOG::warn, "refused the TLS handshake of");
    private final Line alerts = new Line(LOG::warn, "been refused in the TLS handshake by");

    /**
     * Connections that were closed because their certificate expired. Logged at INFO, because that also happens if the
     * certificate was renewed in time. If it was not, the next handshake fails and causes a warning.
     */
    private final Line expiries = new Line(LOG::info, "closed its connection with");

    /** {@code port} is the name of the port, and {@code nanos} is a monotonic clock. */
    RefusalLog(String port, LongSupplier nanos) {
        this(port, nanos, event -> {});
    }

    /**
     * Creates a log that also reports at most one expired certificate a minute to {@code events}, because that explains
     * the end of leases and locks.
     */
    RefusalLog(String port, LongSupplier nanos, Consumer<String> events) {
        this.events = events;
        this.eventThrottle = new MessageThrottle(nanos);
        this.port = port;
        this.nanos = nanos;
    }

    /** Logs a failed handshake. Ignores a connection that has merely ended, such as that of a port check. */
    void onHandshakeFailure(@Nullable SocketAddress peer, Throwable failure) {
        Throwable cause = Throwables.getRootCause(failure);
        if (cause instanceof SSLException
                && RECEIVED_ALERT.matcher(String.valueOf(cause.getMessage())).find()) {
            alerts.log(peer, cause.getMessage() + "; check that the peer trusts the certificate of this node");
        } else if (!(cause instanceof IOException) || cause instanceof SSLException) {
            // The message of NotSslRecordException is replaced: Netty appends the received bytes, which may contain a
            // token.
            refusals.log(
                    peer,
                    cause instanceof NotSslRecordException ? "not a TLS record" : String.valueOf(cause.getMessage()));
        }
        if (cause instanceof CertificateExpiredException && eventThrottle.isDue(port)) {
            events.accept(
                    "has refused a client at " + address(peer) + ": " + printable(String.valueOf(cause.getMessage())));
        }
    }

    void onExpiry(@Nullable SocketAddress peer, PeerCertificate certificate) {
        expiries.log(
                peer, certificate.describeExpiry() + "; this is harmless if the peer reconnects with a renewed one");
    }

    private static String address(@Nullable SocketAddress peer) {
        return peer instanceof InetSocketAddress address ? address.getHostString() : "an unknown address";
    }

    private static String printable(String reason) {
        return UNPRINTABLE
                .matcher(Ascii.truncate(reason, MAX_REASON_CHARS, "..."))
                .replaceAll("?");
    }

    private final class Line {
        private final Consumer<String> logger;
        private final String action;
        private boolean isLogged;
        private long loggedAt;
        private long omitted;

        Line(Consumer<String> logger, String action) {
            this.logger = logger;
            this.action = action;
        }

        synchronized void log(@Nullable SocketAddress peer, String reason) {
            long now = nanos.getAsLong();
            if (isLogged && now - loggedAt < INTERVAL.toNanos()) {
                omitted++;
                return;
            }
            logger.accept("the " + port + " port has " + action + " " + address(peer) + ": " + printable(reason)
                    + (omitted == 0 ? "" : " (" + omitted + " more since the last such line)"));
            isLogged = true;
            loggedAt = now;
            omitted = 0;
        }
    }
}
