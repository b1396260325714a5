// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.tls;

import dev.muster.address.HostResolver;
import dev.muster.config.node.TlsEngine;
import dev.muster.config.node.TlsMode;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.credential.ExpiryWatch;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.tls.CertificateExpiry;
import dev.muster.tls.ReloadingTls;
import dev.muster.tls.TlsCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Protects the ports of a node, and its connections to other nodes, as the setting {@code tls.mode} says. All of them use
 * the same credentials. Thread-safe.
 */
public final class NodeTls {
    /** Plaintext only. */
    public static final NodeTls OFF = new NodeTls(TlsMode.OFF, TlsEngine.JDK, Optional.empty());

    /** The key of the node's own certificate in {@link #certificateExpiry}. */
    public static final String NODE = "node";

    private final TlsMode mode;
    private final TlsEngine engine;
    private final Optional<Supplier<TlsCredentials>> credentials;
    /** The context of connections to the client ports of other nodes; empty if they use plaintext. */
    private final Optional<SslContext> outgoing;

    private final Optional<TlsPort> http;
    private final InstantSource clock;
    private volatile Consumer<String> events = event -> {};
    private volatile @Nullable ExpiryWatch expiring;

    /** {@code credentials} returns the newest ones; empty in mode {@link TlsMode#OFF}. */
    NodeTls(TlsMode mode, TlsEngine engine, Optional<Supplier<TlsCredentials>> credentials) {
        this(mode, engine, credentials, InstantSource.system());
    }

    /** {@code clock} decides whether the certificate of an open connection has expired. */
    NodeTls(TlsMode mode, TlsEngine engine, Optional<Supplier<TlsCredentials>> credentials, InstantSource clock) {
        this.clock = clock;
        this.mode = mode;
        this.engine = engine;
        this.credentials = credentials;
        this.outgoing = credentials.filter(newest -> mode.connectsWithTls()).map(NodeSslContext::forClient);
        this.http = credentials.map(newest -> port("HTTP", NodeSslContext.forHttp(newest, engine, clock), clock));
    }

    /** Sets the receiver of reports about clients whose certificate has expired. It must not block. */
    public void reportExpiredClientsTo(Consumer<String> eventLog) {
        if (credentials.isPresent()) {
            events = eventLog;
        }
    }

    /** Tells the watch from now on which certificates clients use. */
    public void reportCertificatesTo(ExpiryWatch watch) {
        if (credentials.isPresent()) {
            expiring = watch;
        }
    }

    /**
     * Reports the certificate of a client to the expiry watch. Certificates of nodes are skipped, because each node
     * reports its own; see {@link #certificateExpiry}.
     */
    private void onClient(PeerCertificate certificate, String address) {
        ExpiryWatch watch = expiring;
        if (watch != null && !certificate.node()) {
            watch.onCertificate(certificate.name(), certificate.beginMillis(), certificate.expiryMillis(), address);
        }
    }

    private TlsPort port(String name, NodeSslContext context, InstantSource clock) {
        return new TlsPort(
                context, new RefusalLog(name, System::nanoTime, event -> events.accept(event)), clock, this::onClient);
    }

    /**
     * Reads the configured files.
     *
     * @throws UncheckedIOException if they cannot be used
     */
    public static NodeTls of(ServerConfig.Tls config) {
        if (config.mode() == TlsMode.OFF || config.files().isEmpty()) {
            return OFF;
        }
        try {
            ReloadingTls credentials = ReloadingTls.ofNode(config.files().get());
            return new NodeTls(config.mode(), config.engine(), Optional.of(credentials::current));
        } catch (IOException e) {
            throw new UncheckedIOException("the TLS files cannot be used: " + e, e);
        }
    }

    /** Warns two weeks before the certificate of this node expires, and when it has expired. */
    public Optional<String> expiryWarning(Instant now) {
        return Optional.ofNullable(certificateExpiry().get(NODE))
                .flatMap(expiry -> CertificateExpiry.warning("of this node", expiry, now));
    }

    /**
     * Returns two expiry times: that of this node's certificate under the key {@code node}, and the latest one of the
     * trusted certificate authorities under the key {@code authority}. Empty without TLS.
     */
    public Map<String, Instant> certificateExpiry() {
        return credentials.map(newest -> expiry(newest.get())).orElse(Map.of());
    }

    private static Map<String, Instant> expiry(TlsCredentials newest) {
        return Map.of(
                NODE,
                Collections.min(expiry(newest.chain())),
                "authority",
                Collections.max(expiry(List.of(newest.trust().getAcceptedIssuers()))));
    }

    private static List<Instant> expiry(List<X509Certificate> certificates) {
        return certificates.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .toList();
    }

    /** Returns the protection of the Raft port, and of connections to the Raft ports of other nodes. */
    public PeerSecurity raftPort() {
        return credentials
                .<PeerSecurity>map(newest -> new PeerTls(mode, newest, clock))
                .orElse(PeerSecurity.PLAINTEXT);
    }

    /** Returns the protection of the client port. In mode {@link TlsMode#REQUIRE} clients have to present a certificate. */
    public ServerCredentials clientPort() {
        return clientPort(requiresCertificates() ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
    }

    /** Returns the protection of a client port whose handshake also admits clients without a certificate. The port has to refuse their calls. */
    public ServerCredentials clientPortWithOptionalCertificates() {
        return clientPort(ClientAuth.OPTIONAL);
    }

    private ServerCredentials clientPort(ClientAuth certificates) {
        return credentials
                .map(newest -> InternalNettyServerCredentials.create(new TlsOrPlaintext(
                        port("client", NodeSslContext.forServer(newest, certificates, engine, clock), clock),
                        mode.acceptsPlaintext()
                                ? InternalProtocolNegotiators.serverPlaintext()
                                : new PlaintextRefusal())))
                .orElseGet(InsecureServerCredentials::create);
    }

    /**
     * Returns a handler that protects a connection to the HTTP port; empty if only plaintext is accepted. Clients may present a
     * certificate, but do not have to, because browsers have none.
     */
    public Optional<ChannelHandler> httpPort() {
        return http.map(port -> mode.acceptsPlaintext() ? new HttpsOrPlaintext(port) : new HttpsOnly(port));
    }

    /** Whether the client port accepts only clients with a certificate. */
    public boolean requiresCertificates() {
        return mode == TlsMode.REQUIRE;
    }

    /**
     * Returns an interceptor for services that only nodes may call. It rejects other callers in mode {@link
     * TlsMode#REQUIRE}. In other modes nodes may use plaintext and cannot be recognized, so it accepts every caller.
     */
    public ServerInterceptor nodesOnly() {
        return mode == TlsMode.REQUIRE
                ? new NodesOnly()
                : new ServerInterceptor() {
                    @Override
                    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
                            ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
                        return next.startCall(call, headers);
                    }
                };
    }

    /**
     * Whether the caller may state for whom it calls, because it is a node that forwards the call. In modes other than {@link
     * TlsMode#REQUIRE} nodes may use plaintext and cannot be recognized, so every caller may.
     */
    public boolean mayForward(PeerCertificate caller) {
        return mode != TlsMode.REQUIRE || caller.node();
    }

    /** Returns a builder of a channel to the client port of another node, at {@code host:port}. */
    public NettyChannelBuilder channelTo(String address) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(HostResolver.target(address, 0)).directExecutor();
        return outgoing.map(builder::sslContext).orElseGet(builder::usePlaintext);
    }
}
