// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import dev.muster.config.check.Check;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** TLS towards targets. It presents no certificate. Contexts are created when a check needs them. Confined to the event loop. */
final class TargetTls {
    private static final int CACHED_SESSIONS = 256;
    /** A resumed session does not show that a certificate has expired. */
    private static final int SESSION_SECONDS = 60;

    private final List<X509Certificate> authorities;
    private final Map<Use, SslContext> contexts = new HashMap<>();

    private record Use(boolean verify, boolean http2) {}

    TargetTls(List<X509Certificate> authorities) {
        this.authorities = List.copyOf(authorities);
    }

    SSLEngine newEngine(ProbeTarget target, ByteBufAllocator allocator) throws SSLException {
        Use use = new Use(target.check().verify(), target.check().kind() == Check.Kind.GRPC);
        SslContext context = contexts.get(use);
        if (context == null) {
            context = newContext(use);
            contexts.put(use, context);
        }
        String host = target.endpoint().host();
        // Certificates have names without the final dot.
        return context.newEngine(
                allocator,
                host.endsWith(".") ? host.substring(0, host.length() - 1) : host,
                target.endpoint().port());
    }

    private SslContext newContext(Use use) throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sessionCacheSize(CACHED_SESSIONS)
                .sessionTimeout(SESSION_SECONDS)
                .endpointIdentificationAlgorithm(use.verify() ? "HTTPS" : null);
        if (!use.verify()) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else if (!authorities.isEmpty()) {
            builder.trustManager(authorities);
        }
        if (use.http2()) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    ApplicationProtocolNames.HTTP_2));
        }
        return builder.build();
    }
}
