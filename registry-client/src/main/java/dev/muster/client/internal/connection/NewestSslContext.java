// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.tls.ReloadingTls;
import dev.muster.tls.TlsCredentials;
import dev.muster.tls.TlsFiles;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/** The TLS context of a client. Each new connection uses the newest certificates. Thread-safe. */
public final class NewestSslContext extends SslContext {
    private record Built(TlsCredentials credentials, SslContext context) {}

    private final ReloadingTls tls;
    private volatile Built built;
    private volatile List<X509Certificate> checkedChain;

    private NewestSslContext(ReloadingTls tls) {
        this.tls = tls;
        this.built = build(tls.current());
        this.checkedChain = built.credentials().chain();
    }

    /**
     * Reads the files.
     *
     * @throws IllegalArgumentException if they cannot be used
     */
    public static NewestSslContext load(TlsFiles files) {
        try {
            return new NewestSslContext(ReloadingTls.ofClient(files));
        } catch (IOException e) {
            throw new IllegalArgumentException("the TLS files cannot be used: " + e, e);
        }
    }

    private static Built build(TlsCredentials credentials) {
        try {
            return new Built(
                    credentials,
                    GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                            .keyManager(credentials.keys().orElse(null))
                            .trustManager(credentials.trust())
                            .build());
        } catch (SSLException e) {
            throw new IllegalStateException("this Java installation does not support TLS for HTTP/2", e);
        }
    }

    /**
     * Reads changed files, and logs whether the certificate of the client expires soon. Returns whether the certificate was replaced
     * since the last check.
     */
    public boolean check() {
        newest();
        List<X509Certificate> before = checkedChain;
        checkedChain = built.credentials().chain();
        return !before.equals(checkedChain);
    }

    private SslContext newest() {
        TlsCredentials newest = tls.current();
        Built current = built;
        if (!newest.equals(current.credentials())) {
            current = build(newest);
            built = current;
        }
        return current.context();
    }

    @Override
    public boolean isClient() {
        return true;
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
