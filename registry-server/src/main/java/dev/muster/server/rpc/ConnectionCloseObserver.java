// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which side has closed a connection of the client port. The handler is first in the pipeline, before TLS and
 * HTTP/2, so it sees every close by this node, and the only errors that it sees are those of the socket. A close that
 * the handler has not seen comes from the client: at the end of the input, Netty closes a connection without going
 * through the pipeline. Thread-safe.
 */
final class ConnectionCloseObserver extends ChannelDuplexHandler {
    /**
     * The exception message for a connection reset, for which the JDK has no public exception type. Unlike the messages
     * of other errors, it does not come from the operating system.
     */
    private static final String RESET = "Connection reset";

    private enum Origin {
        UNKNOWN,
        CLIENT,
        OTHER
    }

    private final Channel connection;
    private volatile Origin origin = Origin.UNKNOWN;

    private ConnectionCloseObserver(Channel connection) {
        this.connection = connection;
    }

    /** Begins to observe a new connection. */
    static ConnectionCloseObserver observe(Channel connection) {
        ConnectionCloseObserver observer = new ConnectionCloseObserver(connection);
        connection.pipeline().addFirst(observer);
        return observer;
    }

    /** Returns a filter that gives calls the attribute {@link DisconnectReporter#CLOSED_BY_CLIENT}. */
    static ServerTransportFilter filter(Function<SocketAddress, @Nullable Channel> connections) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                SocketAddress client = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                Channel connection = client == null ? null : connections.apply(client);
                ConnectionCloseObserver observer =
                        connection == null ? null : connection.pipeline().get(ConnectionCloseObserver.class);
                return observer == null
                        ? attributes
                        : attributes.toBuilder()
                                .set(DisconnectReporter.CLOSED_BY_CLIENT, observer::isClient)
                                .build();
            }
        };
    }

    /**
     * Closes a connection directly, bypassing the gRPC handler, which would wait for all streams to end. Call it on the
     * thread of the connection.
     */
    static void abort(Channel connection) {
        ConnectionCloseObserver observer = connection.pipeline().get(ConnectionCloseObserver.class);
        if (observer != null) {
            observer.record(Origin.OTHER);
        }
        connection.unsafe().close(connection.voidPromise());
    }

    /** Whether the client's side has closed or reset the connection. */
    boolean isClient() {
        return origin == Origin.CLIENT
                || (origin == Origin.UNKNOWN
                        && !connection.isOpen()
                        && !connection.eventLoop().isShuttingDown());
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        record(Origin.OTHER);
        var _ = context.close(promise);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
        // Other errors, such as a TCP timeout, do not show that the client has closed the connection.
        record(error instanceof SocketException && RESET.equals(error.getMessage()) ? Origin.CLIENT : Origin.OTHER);
        context.fireExceptionCaught(error);
    }

    private void record(Origin first) {
        if (origin == Origin.UNKNOWN && connection.isOpen()) {
            origin = first;
        }
    }
}
