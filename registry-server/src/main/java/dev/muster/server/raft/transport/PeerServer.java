// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import dev.muster.server.replica.Failures;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of other nodes. Each connection has a thread that reads the requests and passes them to the
 * handler one after the other. The thread that completes a reply writes it. Thread-safe.
 */
public final class PeerServer implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    private static final int MAX_CONNECTIONS = 256;
    private static final long ACCEPT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Answers requests. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns the reply. If this method throws an exception or the reply fails, the peer receives a refusal with the
         * text of the exception.
         *
         * @throws IOException if the request is refused
         */
        CompletableFuture<? extends MessageLite> handle(Frame request) throws IOException;
    }

    /** Answers the pings of one topic. Must not block. */
    @FunctionalInterface
    public interface PingHandler {
        /** Returns the content of the answer. An exception ends the connection. */
        byte[] answer(byte[] content) throws IOException;
    }

    private final InetSocketAddress listen;
    private final PeerSecurity security;
    private final Handler handler;
    private final Set<AcceptedSocket> connections = ConcurrentHashMap.newKeySet();
    private final Map<PingRequestType, PingHandler> pings = new ConcurrentHashMap<>();
    /** Reuses threads, because each other node regularly tries a new connection. */
    private final ExecutorService readers = Executors.newCachedThreadPool(task -> thread("muster-peer", task));

    private volatile @Nullable ServerSocket socket;
    private volatile boolean closed;

    /** Creates a server; {@link #start} starts it. */
    public PeerServer(InetSocketAddress listen, PeerSecurity security, Handler handler) {
        this.listen = listen;
        this.security = security;
        this.handler = handler;
    }

    /**
     * Binds the port and starts to accept connections.
     *
     * @throws java.net.BindException if the port is in use
     */
    public void start() throws IOException {
        AcceptedSocket.Port bound = new AcceptedSocket.Port();
        try {
            bound.setReuseAddress(true);
            bound.bind(new InetSocketAddress(listen.getHostString(), listen.getPort()));
        } catch (IOException e) {
            bound.close();
            throw e;
        }
        socket = bound;
        thread("muster-peers", () -> accept(bound)).start();
    }

    /** Answers the pings of this topic from now on. */
    public void answerPings(PingRequestType topic, PingHandler answers) {
        pings.put(topic, answers);
    }

    /**
     * Whether this node is still reading or processing a request of another node. The sender then waits for this node,
     * and not for the network.
     */
    public boolean isBusy() {
        return connections.stream().anyMatch(AcceptedSocket::isBusy);
    }

    /** The received bytes of incomplete requests. The sum grows while a long request arrives. */
    public long partialBytes() {
        return connections.stream().mapToLong(AcceptedSocket::partialBytes).sum();
    }

    /** Returns the address at which this server listens. */
    public InetSocketAddress address() {
        ServerSocket bound = socket;
        return bound == null ? listen : new InetSocketAddress(bound.getInetAddress(), bound.getLocalPort());
    }

    private void accept(AcceptedSocket.Port bound) {
        while (!closed) {
            try {
                begin(bound.accept());
            } catch (IOException | RuntimeException | Error e) {
                if (!closed) {
                    LOG.warn("a connection of another node could not be accepted: {}", e.toString());
                    // Pauses to avoid a busy loop: without file descriptors or threads, each attempt to accept fails at
                    // once.
                    LockSupport.parkNanos(ACCEPT_PAUSE_NANOS);
                }
            }
        }
    }

    private void begin(AcceptedSocket accepted) throws IOException {
        try {
            if (connections.size() >= MAX_CONNECTIONS) {
                throw new IOException("there are " + MAX_CONNECTIONS + " connections already");
            }
            readers.execute(() -> serve(accepted));
        } catch (IOException | RuntimeException | Error e) {
            Connection.close(accepted);
            throw e;
        }
    }

    private void serve(AcceptedSocket accepted) {
        Thread.currentThread().setName("muster-peer-" + accepted.getPort());
        connections.add(accepted);
        try {
            if (!closed) {
                Connection connection = Connection.accept(accepted, security);
                accepted.beforeRequest();
                for (Frame request = connection.read(); request != null; request = connection.read()) {
                    if (request.kind() == FrameKind.REFUSAL) {
                        accepted.onPing();
                        answerPing(connection, request);
                    } else {
                        accepted.onRequest();
                        answer(connection, request, accepted::onAnswered);
                    }
                    accepted.beforeRequest();
                }
            }
        } catch (IOException e) {
            LOG.debug("the connection of a peer ended: {}", e.toString());
        } finally {
            connections.remove(accepted);
            Connection.close(accepted);
        }
    }

    private void answerPing(Connection connection, Frame ping) throws IOException {
        for (Map.Entry<PingRequestType, PingHandler> known : pings.entrySet()) {
            if (known.getKey().matches(ping)) {
                byte[] answer = known.getValue().answer(known.getKey().content(ping));
                connection.write(new Frame(FrameKind.HEALTH, ByteString.copyFrom(answer)));
                return;
            }
        }
        connection.refuse("this node has no answer to the ping");
    }

    private void answer(Connection connection, Frame request, Runnable onAnswered) {
        CompletableFuture<? extends MessageLite> reply;
        try {
            reply = handler.handle(request);
        } catch (IOException | RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        var _ = reply.whenComplete((message, failure) -> {
            write(connection, request.kind(), message, failure);
            onAnswered.run();
        });
    }

    private static void write(
            Connection connection, FrameKind kind, @Nullable MessageLite message, @Nullable Throwable failure) {
        try {
            if (message != null) {
                connection.write(kind, message);
            } else {
                connection.refuse(
                        failure == null ? "no reply" : Failures.unwrap(failure).toString());
            }
        } catch (IOException e) {
            LOG.debug("a reply did not reach its peer: {}", e.toString());
            connection.close();
        }
    }

    private static Thread thread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Closes the port and all connections. */
    @Override
    public void close() throws IOException {
        closed = true;
        readers.shutdown();
        ServerSocket bound = socket;
        if (bound != null) {
            bound.close();
        }
        connections.forEach(Connection::close);
    }
}
