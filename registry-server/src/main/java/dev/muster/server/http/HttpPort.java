// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.bridge.IoThreads;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.rpc.BoundedServerChannel;
import dev.muster.server.rpc.FileDescriptorShare;
import dev.muster.server.tls.NodeTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP port of a node. Bounds the number of connections, the size of requests, and the time that a request may take to
 * arrive. Has a thread of its own, so that thousands of event streams do not delay the client port. Thread-safe.
 */
public final class HttpPort implements AutoCloseable {
    static final int MAX_LINE_BYTES = 8 * 1024;
    static final int MAX_HEADER_BYTES = 16 * 1024;

    private static final int MAX_CONNECTIONS = 10_000;
    private static final long STOP_MILLIS = 400;

    private final EventLoopGroup thread;
    private final InetSocketAddress address;

    private HttpPort(
            InetSocketAddress address,
            FileDescriptorShare share,
            MemoryBudget budget,
            EventLoopGroup thread,
            ChannelInitializer<SocketChannel> initializer)
            throws IOException {
        this.thread = thread;
        ChannelFuture bound = new ServerBootstrap()
                .group(thread)
                .channelFactory(
                        () -> new BoundedServerChannel(() -> Math.min(MAX_CONNECTIONS, share.maxConnections()), budget))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(initializer)
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        Channel channel = bound.channel();
        this.address = (InetSocketAddress) channel.localAddress();
    }

    /**
     * Opens the port.
     *
     * @param share limits the number of connections
     * @param budget has the memory for connections, requests and responses
     * @param hosts the host names under which clients reach the node
     * @param router answers the requests
     */
    public static HttpPort open(
            InetSocketAddress address,
            FileDescriptorShare share,
            MemoryBudget budget,
            NodeTls tls,
            Collection<String> hosts,
            Router router)
            throws IOException {
        OriginCheck rules = new OriginCheck(hosts);
        EventLoopGroup thread = new IoThreads("muster-http", 1);
        ChunkedResponseSender transfers = new ChunkedResponseSender(budget, thread);
        return new HttpPort(address, share, budget, thread, new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel connection) {
                RequestTimeout timeout = new RequestTimeout();
                RequestMemory memory = new RequestMemory(budget);
                tls.httpPort().ifPresent(connection.pipeline()::addLast);
                connection
                        .pipeline()
                        .addLast(
                                timeout,
                                new HttpServerCodec(new HttpDecoderConfig()
                                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                                        .setMaxHeaderSize(MAX_HEADER_BYTES)),
                                memory,
                                new RequestAggregator(),
                                new HttpConnection(rules, router, timeout, memory, transfers));
            }
        });
    }

    /** The port number. */
    public int port() {
        return address.getPort();
    }

    /** Closes all connections. */
    @Override
    public void close() {
        thread.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(STOP_MILLIS);
    }
}
