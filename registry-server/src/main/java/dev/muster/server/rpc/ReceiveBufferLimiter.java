// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.core.Limits;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.rpc.access.Caller;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts what the client port has received and not yet passed to a handler: incomplete messages, and those that a handler has not asked
 * for. Flow control allows megabytes of both for each call, so it is no bound for a node. These buffers may take half of the {@link
 * MemoryBudget}. Beyond that the connection with the most is closed, or its largest forwarded call is
 * {@linkplain CallAborter reset}. Thread-safe.
 */
final class ReceiveBufferLimiter extends ServerStreamTracer.Factory implements ServerInterceptor {
    private static final Context.Key<IncompleteMessage> OF_CALL = Context.key("muster-received");
    private static final Logger LOG = LoggerFactory.getLogger(ReceiveBufferLimiter.class);

    /** A connection is measured each time that it has received this much. */
    private static final int STEP_BYTES = 4 * 1024;

    private static final long REMEASURE_MILLIS = 250;

    private record Held(long bytes, MemoryBudget.Share share) {}

    private final MemoryBudget budget;
    private final Consumer<SocketAddress> disconnect;
    private final Map<SocketAddress, Connection> connections = new ConcurrentHashMap<>();

    // This object guards the following fields.

    private final Map<Connection, Held> holders = new HashMap<>();
    private long bytes;

    ReceiveBufferLimiter(MemoryBudget budget, Consumer<SocketAddress> disconnect) {
        this.budget = budget;
        this.disconnect = disconnect;
    }

    /** Observes a new connection, before gRPC gets it. */
    void add(Channel channel) {
        Connection connection = new Connection(channel);
        channel.pipeline().addFirst(connection);
        connections.put(connection.client, connection);
        channel.closeFuture().addListener(closed -> {
            connections.remove(connection.client, connection);
            release(connection);
        });
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new IncompleteMessage();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        IncompleteMessage received = OF_CALL.get();
        if (headers.containsKey(Caller.FORWARDED)) {
            received.markForwarded();
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                received.onDelivered();
                super.onMessage(message);
            }
        };
    }

    private void hold(Connection client, long held) {
        release(client);
        // No timeout applies: the handlers decide when they read, so buffered bytes are no sign of a stalled client.
        enforceLimit(
                client,
                new Held(held, budget.force(held).and(budget.holders().addWithoutTimeout(held, client::evict))));
    }

    private synchronized void enforceLimit(Connection client, Held held) {
        holders.put(client, held);
        bytes += held.bytes();
        while (bytes > Math.max(budget.capacity() / 2, 2L * Limits.MAX_FRAME_BYTES)) {
            var largest = Collections.max(
                    holders.entrySet(), Map.Entry.comparingByValue(Comparator.comparingLong(Held::bytes)));
            Connection evicted = largest.getKey();
            LOG.warn(
                    "ending calls of {}: {} bytes of its requests wait, and the memory for such requests is used up;"
                            + " send fewer at once, or raise MUSTER_HEAP",
                    evicted.client,
                    largest.getValue().bytes());
            release(evicted);
            evicted.evict();
        }
    }

    private synchronized void release(Connection client) {
        Held held = holders.remove(client);
        if (held != null) {
            held.share().close();
            bytes -= held.bytes();
        }
    }

    /** Confined to the thread of its channel, except for the counter and {@link #evict}. */
    private final class Connection extends ChannelInboundHandlerAdapter {
        private final Channel channel;
        private final SocketAddress client;
        private final AtomicLong incompleteBytes = new AtomicLong();

        /** The calls that another node forwards on this connection, by their HTTP/2 streams. */
        private final Map<Integer, IncompleteMessage> forwarded = new ConcurrentHashMap<>();

        private long unmeasuredBytes;
        private boolean hasTimer;

        Connection(Channel channel) {
            this.channel = channel;
            this.client = channel.remoteAddress();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object data) {
            unmeasuredBytes += ((ByteBuf) data).readableBytes();
            context.fireChannelRead(data);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            context.fireChannelReadComplete();
            if (unmeasuredBytes >= STEP_BYTES) {
                measure();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            budget.shortages().onFailure(cause);
            context.fireExceptionCaught(cause);
        }

        void evict() {
            if (forwarded.isEmpty()) {
                disconnect.accept(client);
                return;
            }
            try {
                channel.eventLoop().execute(this::resetLargestCall);
            } catch (RejectedExecutionException portIsClosed) {
                // The connection has ended with the port.
            }
        }

        /**
         * Resets the forwarded call that buffers the most bytes. Falls back to closing the connection if its forwarded
         * calls buffer nothing.
         */
        private void resetLargestCall() {
            forwarded.keySet().stream()
                    .max(Comparator.comparingLong(this::bytesOf))
                    .filter(stream -> bytesOf(stream) > 0)
                    .ifPresentOrElse(stream -> CallAborter.reset(channel, stream), this::closeIfHolding);
        }

        private void closeIfHolding() {
            if (heldBytes() >= STEP_BYTES) {
                disconnect.accept(client);
            }
        }

        private long bytesOf(int id) {
            Http2ConnectionHandler http = channel.pipeline().get(Http2ConnectionHandler.class);
            IncompleteMessage message = forwarded.get(id);
            if (http == null || message == null) {
                return 0;
            }
            Http2Stream stream = http.connection().stream(id);
            return stream == null
                    ? 0
                    : message.arrived() + http.decoder().flowController().unconsumedBytes(stream);
        }

        private long heldBytes() {
            return channel.isOpen() ? incompleteBytes.get() + unrequestedBytes() : 0;
        }

        private void measure() {
            unmeasuredBytes = 0;
            long held = heldBytes();
            if (held < STEP_BYTES) {
                release(this);
                return;
            }
            hold(this, held);
            if (!hasTimer) {
                // Measures again by timer, because handlers can consume messages without further data arriving.
                hasTimer = true;
                var _ = channel.eventLoop().schedule(this::measureAgain, REMEASURE_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private void measureAgain() {
            hasTimer = false;
            measure();
        }

        private long unrequestedBytes() {
            Http2ConnectionHandler http = channel.pipeline().get(Http2ConnectionHandler.class);
            if (http == null) {
                return 0;
            }
            AtomicLong sum = new AtomicLong();
            try {
                http.connection().forEachActiveStream(stream -> {
                    sum.addAndGet(http.decoder().flowController().unconsumedBytes(stream));
                    return true;
                });
            } catch (Http2Exception e) {
                throw new IllegalStateException("this visitor throws nothing", e);
            }
            return sum.get();
        }
    }

    /**
     * Counts the received part of an incomplete message. Flow control no longer counts these bytes, because the handler
     * has requested the message. gRPC keeps the request of a unary call until the client has closed its side.
     */
    private final class IncompleteMessage extends ServerStreamTracer {
        private @Nullable Connection connection;
        private long arrived;
        private int forwardedStream;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(OF_CALL, this);
        }

        @Override
        public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
            SocketAddress client = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            connection = client == null ? null : connections.get(client);
        }

        @Override
        public void inboundWireSize(long size) {
            count(size);
        }

        synchronized void markForwarded() {
            if (connection != null) {
                forwardedStream = CallAborter.startingStream(connection.channel);
                connection.forwarded.put(forwardedStream, this);
            }
        }

        synchronized long arrived() {
            return arrived;
        }

        synchronized void onDelivered() {
            count(-arrived);
        }

        @Override
        public synchronized void streamClosed(Status status) {
            count(-arrived);
            if (connection != null) {
                connection.forwarded.remove(forwardedStream);
            }
            connection = null;
        }

        private synchronized void count(long change) {
            if (connection != null) {
                arrived += change;
                connection.incompleteBytes.addAndGet(change);
            }
        }
    }
}
