// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

import com.google.common.net.InetAddresses;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.StandardConstants;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a probe. It sends the server name (SNI) as most clients do. The JDK alone would send no name without a dot,
 * and would neither send nor accept one with an underscore. Immutable.
 *
 * <p>If {@code serverName} is set, or the host name has an underscore, each probe makes a full handshake. Other probes resume a TLS
 * session for up to 60 s.
 *
 * @param engines the source of engines, which decides which authorities are trusted
 * @param host the host of the target
 * @param serverName the name for SNI and in the certificate, if it is not the host; otherwise empty
 * @param verifiesName whether the certificate has to have the name
 * @param sendsName whether the handshake has SNI
 */
public record ProbeTls(Engines engines, String host, String serverName, boolean verifiesName, boolean sendsName) {
    private static final int DNS_NAME = 2;

    public ProbeTls(Engines engines, String host, String serverName, boolean verifiesName) {
        this(engines, host, serverName, verifiesName, true);
    }

    /** Creates the engine for one connection, in client mode, and without a check of the name. */
    public interface Engines {
        /**
         * Creates an engine.
         *
         * @param peer the host, under which the engine may resume a session; null if it must not resume one
         * @param needsJdk whether the name has a form that only the engine of the JDK sends
         */
        SSLEngine create(ByteBufAllocator allocator, @Nullable String peer, boolean needsJdk)
                throws SSLException, GeneralSecurityException;
    }

    /** A name that {@link SNIHostName} refuses. */
    private static final class UncheckedName extends SNIServerName {
        UncheckedName(String name) {
            super(StandardConstants.SNI_HOST_NAME, name.getBytes(StandardCharsets.UTF_8));
        }
    }

    SSLEngine newEngine(ByteBufAllocator allocator) throws SSLException, GeneralSecurityException {
        SNIServerName sni = sni();
        // Allow session resumption only for a plain host name, without a configured server name. Many targets share a
        // server name, and a session with one of them must not hide the certificate of another.
        SSLEngine engine = engines.create(allocator, isOrdinary() ? name() : null, sni instanceof UncheckedName);
        SSLParameters parameters = engine.getSSLParameters();
        if (sni != null && sendsName) {
            parameters.setServerNames(List.of(sni));
        }
        if (verifiesName && isOrdinary()) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    /**
     * Returns the settings for a retry without SNI, if the name is one that {@link SNIHostName} refuses. Java servers abort a
     * handshake whose SNI has an underscore, and their clients send none.
     */
    Optional<ProbeTls> afterFailedHandshake() {
        return sendsName && sni() instanceof UncheckedName
                ? Optional.of(new ProbeTls(engines, host, serverName, verifiesName, false))
                : Optional.empty();
    }

    /** Verifies the certificate's name after the handshake, in the cases in which the JDK has not done so. */
    void verify(SSLSession session) throws SSLException, CertificateException {
        if (!verifiesName || isOrdinary()) {
            return;
        }
        Collection<List<?>> entries = Objects.requireNonNullElse(
                ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames(), List.of());
        List<String> names = entries.stream()
                .filter(entry -> Objects.equals(entry.get(0), DNS_NAME))
                .map(entry -> String.valueOf(entry.get(1)))
                .toList();
        if (names.stream().noneMatch(pattern -> matches(pattern, name()))) {
            throw new CertificateException("the certificate is not for " + name() + ", but for the DNS names " + names);
        }
    }

    /** Matches a name against a certificate's DNS name. A wildcard stands for the whole first label, and needs two more labels. */
    static boolean matches(String pattern, String name) {
        String wanted = name.toLowerCase(Locale.ROOT);
        String offered = pattern.toLowerCase(Locale.ROOT);
        int dot = wanted.indexOf('.');
        return offered.equals(wanted)
                || (dot > 0 && dot < wanted.lastIndexOf('.') && offered.equals("*" + wanted.substring(dot)));
    }

    private boolean isOrdinary() {
        return serverName.isEmpty() && !(sni() instanceof UncheckedName);
    }

    /** Returns the name as certificates have it: without a trailing dot, and without the brackets of an IPv6 address. */
    private String name() {
        String name = serverName.isEmpty() ? host : serverName;
        int end = name.length() - (name.endsWith(".") || name.endsWith("]") ? 1 : 0);
        return name.substring(name.startsWith("[") ? 1 : 0, end);
    }

    /** Returns the name for SNI; null for an IP address, which SNI does not allow. */
    private @Nullable SNIServerName sni() {
        String name = name();
        if (name.contains(":") || InetAddresses.isInetAddress(name)) {
            return null;
        }
        try {
            return new SNIHostName(name);
        } catch (IllegalArgumentException otherCharacters) {
            return new UncheckedName(name);
        }
    }
}
