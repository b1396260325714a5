// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import dev.muster.config.node.TlsEngine;
import dev.muster.tls.TlsCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TLS context that uses the newest credentials for each new connection. Thread-safe.
 *
 * <p>New credentials get a new context. A context resumes its sessions without a look at certificates, so with the key
 * and trust managers of gRPC that reload within one context, a client could connect with a certificate that is no
 * longer accepted.
 *
 * <p>For the same reason, a context is replaced before the certificate of any of its sessions expires. A client with an
 * older session then gets a full handshake, in which it can present a renewed certificate.
 */
final class NodeSslContext extends SslContext {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSslContext.class);

    /** Creates the context for some credentials. */
    private interface Factory {
        SslContextBuilder builder(TlsCredentials credentials);
    }

    private record Built(TlsCredentials credentials, SslContextBuilder builder, SslContext context) {}

    private final Supplier<TlsCredentials> credentials;
    private final Factory factory;
    private final InstantSource clock;
    private final AtomicLong resumesUntilMillis = new AtomicLong(Long.MAX_VALUE);
    private volatile Built built;

    private NodeSslContext(Supplier<TlsCredentials> credentials, InstantSource clock, Factory factory) {
        this.clock = clock;
        this.credentials = credentials;
        this.factory = factory;
        this.built = build(credentials.get());
    }

    /** Creates the context of the client port. */
    static NodeSslContext forServer(
            Supplier<TlsCredentials> credentials, ClientAuth clientAuth, TlsEngine engine, InstantSource clock) {
        return new NodeSslContext(credentials, clock, newest -> {
            Optional<String> obstacle = NativeTls.obstacle(engine, newest);
            LOG.info(
                    "TLS for clients uses {}",
                    obstacle.map(why -> "the JDK: " + why).orElse("BoringSSL"));
            return GrpcSslContexts.configure(server(newest, clientAuth), provider(obstacle));
        });
    }

    /** Creates the context of the HTTP port, which speaks HTTP/1.1. */
    static NodeSslContext forHttp(Supplier<TlsCredentials> credentials, TlsEngine engine, InstantSource clock) {
        return new NodeSslContext(
                credentials,
                clock,
                newest ->
                        server(newest, ClientAuth.OPTIONAL).sslProvider(provider(NativeTls.obstacle(engine, newest))));
    }

    private static SslProvider provider(Optional<String> obstacle) {
        return obstacle.isPresent() ? SslProvider.JDK : SslProvider.OPENSSL;
    }

    private static SslContextBuilder server(TlsCredentials newest, ClientAuth clientAuth) {
        KeyManager key = newest.keys().orElseThrow(() -> new IllegalStateException("a node needs a certificate"));
        // Without the cache, BoringSSL would parse key and certificate for each handshake.
        return SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(new KeyManagerFactoryWrapper(key)))
                .clientAuth(clientAuth);
    }

    /** Creates the context of connections to other nodes. */
    static SslContext forClient(Supplier<TlsCredentials> credentials) {
        return new NodeSslContext(
                credentials,
                InstantSource.system(),
                newest -> GrpcSslContexts.configure(
                        SslContextBuilder.forClient().keyManager(newest.keys().orElse(null)), SslProvider.JDK));
    }

    private Built build(TlsCredentials newest) {
        return build(newest, factory.builder(newest).trustManager(newest.trust()));
    }

    private static Built build(TlsCredentials newest, SslContextBuilder builder) {
        try {
            return new Built(newest, builder, builder.build());
        } catch (SSLException e) {
            throw new IllegalStateException("this Java installation does not support TLS with these files", e);
        }
    }

    /** No session that exists now is resumed after this time of the wall clock. */
    void endResumptionAt(long millis) {
        resumesUntilMillis.accumulateAndGet(millis, Math::min);
    }

    private SslContext newest() {
        return contextFor(credentials.get());
    }

    private synchronized SslContext contextFor(TlsCredentials newest) {
        Built current = built;
        boolean isRenewed = !newest.equals(current.credentials());
        if (isRenewed || clock.millis() > resumesUntilMillis.get()) {
            current = isRenewed ? build(newest) : build(newest, current.builder());
            built = current;
            resumesUntilMillis.set(Long.MAX_VALUE);
        }
        return current.context();
    }

    @Override
    public boolean isClient() {
        return built.context().isClient();
    }

    @Override
    public List<String> cipherSuites() {
        return built.context().cipherSuites();
    }

    // Justification: Netty has deprecated this type, but the method is abstract.
    @SuppressWarnings("deprecation")
    @Override
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return built.context().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return newest().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return newest().newEngine(allocator, peerHost, peerPort);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return newest().sessionContext();
    }
}
