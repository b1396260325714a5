// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Optional;
import java.util.function.IntSupplier;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one peer, one after the other. Connects for the first request, and again after a failure: a request
 * that failed may have been done or not, and its reply is never read.
 *
 * <p>Only one thread may send requests. Any thread may call {@link #hangUp} and {@link #close}, which end a running
 * request.
 */
public final class PeerLink implements Closeable {
    private static final int LONG_REQUEST_BYTES = 4096;

    private final InetSocketAddress address;
    private final PeerConnector connector;
    private final IntSupplier connectMillis;
    private final IntSupplier replyMillis;

    @GuardedBy("this")
    private @Nullable Socket socket;

    @GuardedBy("this")
    private @Nullable Connection connection;

    @GuardedBy("this")
    private boolean closed;

    @GuardedBy("this")
    private boolean needsNewConnection;

    /** Creates a link that waits for each reply as long as {@code replyMillis}. */
    public PeerLink(InetSocketAddress address, PeerConnector connector, int connectMillis, int replyMillis) {
        this(address, connector, () -> connectMillis, () -> replyMillis);
    }

    /** Creates a link with timeouts that can change; each request uses the current ones. */
    public PeerLink(
            InetSocketAddress address, PeerConnector connector, IntSupplier connectMillis, IntSupplier replyMillis) {
        this.address = address;
        this.connector = connector;
        this.connectMillis = connectMillis;
        this.replyMillis = replyMillis;
    }

    /**
     * Sends a request and waits for its reply.
     *
     * @throws RefusedException if the peer refuses the request
     * @throws IOException if there is no reply; the outcome is unknown
     */
    public <R extends MessageLite> R call(FrameKind kind, MessageLite request, Parser<R> replies) throws IOException {
        Connection current = connected();
        Frame reply;
        try {
            current.socket().setSoTimeout(replyMillis.getAsInt());
            if (request.getSerializedSize() > LONG_REQUEST_BYTES) {
                // Discards unsent data on close. Otherwise the kernel would send the rest, which occupies a slow link
                // for seconds.
                current.socket().setSoLinger(true, 0);
            }
            current.write(kind, request);
            reply = current.read();
            if (reply == null) {
                throw new EOFException("the peer at " + address + " ended the connection");
            }
            if (reply.kind() == kind) {
                return reply.message(replies);
            }
        } catch (IOException | RuntimeException e) {
            hangUp();
            throw e;
        }
        if (reply.kind() == FrameKind.REFUSAL) {
            throw new RefusedException(reply.bytes().toStringUtf8());
        }
        hangUp();
        throw new IOException("a reply of kind " + reply.kind() + " to a request of kind " + kind);
    }

    /** Waits until the peer answers a ping. Every release answers it. Empty if the peer does not know the topic. */
    public Optional<byte[]> ping(PingRequestType topic, byte[] content) throws IOException {
        Connection current = connected();
        try {
            current.socket().setSoTimeout(replyMillis.getAsInt());
            current.write(topic.frame(content));
            Frame reply = current.read();
            if (reply == null) {
                throw new EOFException("the peer at " + address + " ended the connection");
            }
            return reply.kind() == FrameKind.HEALTH ? Optional.of(reply.bytes().toByteArray()) : Optional.empty();
        } catch (IOException | RuntimeException e) {
            hangUp();
            throw e;
        }
    }

    /**
     * Opens the peer protocol on a connected socket, including TLS if it is configured, so that the other node accepts
     * the connection. For a socket that carries no requests, and only detects the end of the connection.
     */
    public static void greet(Socket socket, PeerSecurity security) throws IOException {
        Connection.connect(socket, security);
    }

    /** Connects unless the link is connected. */
    public void connect() throws IOException {
        var _ = connected();
    }

    private Connection connected() throws IOException {
        Socket made;
        synchronized (this) {
            if (connection != null) {
                return connection;
            }
            if (closed) {
                throw new SocketException("the link is closed");
            }
            Connection idle = needsNewConnection ? null : connector.takeIdle(address);
            if (idle != null) {
                socket = idle.socket();
                connection = idle;
                return idle;
            }
            made = new Socket();
            socket = made;
        }
        try {
            int timeout = connectMillis.getAsInt();
            made.connect(new InetSocketAddress(address.getHostString(), address.getPort()), timeout);
            made.setSoTimeout(timeout);
            Connection begun = Connection.connect(made, connector.security());
            return connected(made, begun);
        } catch (IOException | RuntimeException e) {
            hangUp();
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality") // Justification: sockets have only an identity.
    private synchronized Connection connected(Socket made, Connection begun) throws IOException {
        if (socket != made) {
            begun.close();
            throw new SocketException("the link was closed while it connected");
        }
        connection = begun;
        return begun;
    }

    /** Closes the connection, also while it is being opened. The next request connects again. */
    public synchronized void hangUp() {
        connection = null;
        if (socket != null) {
            Connection.close(socket);
            socket = null;
        }
    }

    /**
     * Closes a dead connection. From now on this link opens new connections instead of taking idle ones, which the same
     * fault may have hit.
     */
    public synchronized void replace() {
        needsNewConnection = true;
        if (connection != null) {
            hangUp();
        }
    }

    /** Closes this link, but keeps its connection for the next link to the same address. No call may be running. */
    public synchronized void release() {
        closed = true;
        if (connection != null) {
            connector.keepIdle(address, connection);
            connection = null;
            socket = null;
        }
    }

    /** Closes the connection. Later requests fail. */
    @Override
    public synchronized void close() {
        closed = true;
        hangUp();
    }
}
