// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.rpc.access.Caller;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.net.SocketAddress;
import java.util.concurrent.RejectedExecutionException;

/**
 * Aborts calls of the client port in a way that makes gRPC discard their buffers; closing a call does not free them. A
 * call that comes directly from a client is aborted by closing its connection, after which the client reconnects. A
 * forwarded call shares its connection with the calls of other clients, so only its HTTP/2 stream is reset.
 * Thread-safe.
 */
public final class CallAborter {
    /** The message of the error that gRPC logs for a reset. */
    public static final String RESET = "the call was evicted for lack of memory";

    private final XdsConnections connections;

    CallAborter(XdsConnections connections) {
        this.connections = connections;
    }

    /** Returns a task that ends this call. Must be called while the call starts. */
    Runnable of(ServerCall<?, ?> call, Metadata headers) {
        SocketAddress client = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (client == null) {
            return () -> {};
        }
        Channel shared = headers.containsKey(Caller.FORWARDED) ? connections.from(client) : null;
        if (shared == null) {
            return () -> connections.close(client);
        }
        int stream = startingStream(shared);
        return () -> reset(shared, stream);
    }

    /**
     * Returns the HTTP/2 stream id of the call that is starting. It is the newest stream, because the port has a direct
     * executor and a call starts before the next frame of its connection is read.
     */
    static int startingStream(Channel connection) {
        return connection
                .pipeline()
                .get(Http2ConnectionHandler.class)
                .connection()
                .remote()
                .lastStreamCreated();
    }

    /**
     * Resets an HTTP/2 stream with the code CANCEL. Unlike the codes for overload, it does not claim that nothing was
     * executed.
     */
    static void reset(Channel connection, int stream) {
        try {
            connection.eventLoop().execute(() -> {
                ChannelHandlerContext context = connection.pipeline().context(Http2ConnectionHandler.class);
                if (context != null
                        && context.handler() instanceof Http2ConnectionHandler http
                        && http.connection().stream(stream) != null) {
                    http.onError(context, false, Http2Exception.streamError(stream, Http2Error.CANCEL, RESET));
                }
            });
        } catch (RejectedExecutionException portIsClosed) {
            // The call has ended with the port.
        }
    }
}
