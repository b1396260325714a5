// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.apply.AccessGate;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.backup.BackupFolderCounter;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.tls.NodeTls;
import dev.muster.server.tls.PeerCertificate;
import dev.muster.v1.ListProblemsRequest;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessSocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The client that has made a call: its address and its credentials. A node that forwards a call adds the address of the
 * client and its own name, and passes the credentials on, so that the leader authenticates the caller itself.
 * Thread-safe.
 *
 * <p>The authenticated principal is not forwarded in a header, because any client could forge such a header.
 */
public final class Caller {
    public static final Metadata.Key<String> FORWARDED =
            Metadata.Key.of("muster-forwarded", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> PRINCIPAL = Metadata.Key.of("muster-principal", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<byte[]> CERTIFICATE =
            Metadata.Key.of("muster-certificate-bin", Metadata.BINARY_BYTE_MARSHALLER);
    static final Metadata.Key<String> REQUEST_KEY =
            Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Caller> KEY = Context.key("muster-caller");

    private final Authenticator authenticator;
    private final String address;
    private final String node;
    private final boolean forwarded;
    private final @Nullable String authorization;
    private final @Nullable String requestKey;
    private final ByteString tokenHash;
    private final String certificate;

    /** Whether the client itself has presented the certificate of a node. */
    private final boolean isNode;

    private Caller(
            Authenticator authenticator,
            String address,
            String node,
            boolean forwarded,
            String certificate,
            boolean isNode,
            Metadata headers) {
        this.authenticator = authenticator;
        this.address = address;
        this.node = node;
        this.forwarded = forwarded;
        this.authorization = headers.get(Authenticator.AUTHORIZATION);
        this.requestKey = headers.get(REQUEST_KEY);
        this.tokenHash = Authenticator.tokenHash(headers);
        this.certificate = certificate;
        this.isNode = isNode;
    }

    /** Returns the caller for a client of this process. */
    static Caller of(LocalCaller client, String self, Authenticator authenticator) {
        return new Caller(
                authenticator, client.address(), self, false, client.certificate(), false, client.toMetadata());
    }

    /** The caller of the current call. May be used only on the thread of a handler. */
    public static Caller current() {
        return KEY.get();
    }

    /** The IP address of the client. */
    public String address() {
        return address;
    }

    /** The idempotency key, with which the caller may safely repeat the request; empty without one. */
    public String requestKey() {
        return requestKey == null ? "" : requestKey;
    }

    /** Whether the caller itself has presented the certificate of a node. */
    public boolean isNode() {
        return isNode;
    }

    /** Whether another node forwarded the call. It is then not forwarded again. */
    public boolean forwarded() {
        return forwarded;
    }

    /**
     * The authenticated principal according to the current state, so that a revocation takes effect at once; empty for a
     * caller without credentials. Fails with UNAUTHENTICATED if the credentials are not valid.
     */
    public String identity() {
        return authenticator.identify(tokenHash, certificate, address);
    }

    /**
     * Fails unless the caller has the permission for the request. A caller with the certificate of a node may also read
     * the state of the backups and the open problems, because {@code muster doctor} uses that certificate on the host
     * of the node.
     */
    public void checkPermission(AccessControl access, Message request) {
        String identity = identity();
        if (!(isNode && (BackupFolderCounter.areReadBy(request) || request instanceof ListProblemsRequest))) {
            try {
                AccessGate.check(access, identity, request);
            } catch (Rejection denied) {
                throw identity.isEmpty() && !certificate.isEmpty() && !isNode ? withUnknownCertificate(denied) : denied;
            }
        }
    }

    /**
     * Records that a caller was denied whose certificate identifies no principal. Returns the rejection with other
     * advice than that of the core, which does not know that the caller has a certificate.
     */
    private Rejection withUnknownCertificate(Rejection denied) {
        authenticator.onUnknownCertificate(certificate, address);
        return Rejection.missingPermission(denied.error().getMessage().split(";", 2)[0]
                + "; nothing was executed; the certificate " + certificate
                + " is valid, but identifies no principal: unless its access was revoked, ask an operator for"
                + " 'muster access grant PRINCIPAL ROLE' and 'muster access certificate PRINCIPAL " + certificate
                + "'");
    }

    /** The time until the credential of the caller expires; empty if it does not expire. */
    public OptionalLong credentialMillis() {
        return authenticator.remainingMillis(tokenHash, certificate);
    }

    /** The name under which the requests of the caller are counted: its principal, or its address without valid credentials. */
    public String account() {
        try {
            String identity = identity();
            return identity.isEmpty() ? address : identity;
        } catch (ReplicaException invalidCredentials) {
            return address;
        }
    }

    /** The address of the client, with its principal if it has one: {@code alice@10.0.0.5}. */
    String describe() {
        return describe(identity());
    }

    private String describe(String identity) {
        return identity.isEmpty() ? address : identity + "@" + address;
    }

    /**
     * Returns the stamp that attributes a command to this caller: its address, its principal and the node that received
     * the call.
     */
    public Stamp stamp() {
        String identity = identity();
        return Stamp.newBuilder()
                .setPrincipal(describe(identity))
                .setNode(node)
                .setIdentity(identity)
                .build();
    }

    /**
     * Returns the address, the credentials and the idempotency key of this caller as a {@link LocalCaller}, for
     * requests that this node answers itself.
     */
    public LocalCaller toLocal() {
        return new LocalCaller(address, certificate, authorization, requestKey);
    }

    /** Returns the metadata with which the node {@code self} forwards the call. */
    public Metadata forwardedBy(String self) {
        Metadata metadata = toLocal().toMetadata();
        metadata.put(FORWARDED, self);
        return metadata;
    }

    /** Returns an interceptor that adds the caller to the context of each call. */
    public static ServerInterceptor interceptor(String self, Authenticator authenticator, NodeTls tls) {
        return new ServerInterceptor() {
            @Override
            public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
                    ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
                Context context = Context.current().withValue(KEY, of(self, authenticator, tls, call, headers));
                return Contexts.interceptCall(context, call, headers, next);
            }
        };
    }

    private static Caller of(
            String self, Authenticator authenticator, NodeTls tls, ServerCall<?, ?> call, Metadata headers) {
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote instanceof InProcessSocketAddress) {
            return new Caller(authenticator, address(headers), self, false, certificate(headers), false, headers);
        }
        PeerCertificate peer = PeerCertificate.of(call);
        String node = headers.get(FORWARDED);
        if (node != null && headers.containsKey(PRINCIPAL) && tls.mayForward(peer)) {
            // Only a certificate proves that the other side is a node, and may say which certificate the client has.
            String certificate = peer.node() ? certificate(headers) : "";
            return new Caller(authenticator, address(headers), node, true, certificate, false, headers);
        }
        String remoteAddress = remote instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress()
                : "unknown";
        return new Caller(authenticator, remoteAddress, self, false, peer.name(), peer.node(), headers);
    }

    private static String address(Metadata headers) {
        String address = headers.get(PRINCIPAL);
        return address == null ? "unknown" : address;
    }

    private static String certificate(Metadata headers) {
        byte[] certificate = headers.get(CERTIFICATE);
        return certificate == null ? "" : new String(certificate, StandardCharsets.UTF_8);
    }
}
