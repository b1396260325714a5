// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.IoThreads;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The DNS port of a node: the same number for UDP and TCP, and one thread for both. Bounds the number of connections, the size of
 * queries, and the time that a connection may be idle. Thread-safe.
 *
 * <p>A node that is cut off from the majority still answers from its state, and not with SERVFAIL. Resolvers choose a server anew for
 * each query, so the node would have to send SERVFAIL for all queries, and if no node had a majority, no name would resolve. Sending
 * SERVFAIL first and answering only the retry would fail clients that do not retry.
 */
public final class DnsPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DnsPort.class);

    private static final int MAX_CONNECTIONS = 1_000;
    private static final int MAX_QUERY_BYTES = 4 * 1024;
    private static final int LENGTH_BYTES = 2;
    private static final int IDLE_SECONDS = 10;
    private static final long STOP_MILLIS = 400;
    /**
     * How long a node that is cut off delays its UDP responses. Resolvers that measure their servers then prefer the others, and all
     * clients still get an answer if there is no other. The delay is above the 400 ms within which the resolver Unbound treats servers as
     * equally fast, and below the timeouts of clients, the shortest of which are one second.
     */
    static final long CUT_OFF_DELAY_MILLIS = 600;
    /** The maximum number of delayed responses. Further ones are sent at once. */
    private static final int MAX_DELAYED = 5_000;

    private final EventLoopGroup thread = new IoThreads("muster-dns", 1);
    private final IntSupplier maxConnections;
    private final Function<String, BridgeCaller> callers;
    private final DnsResponder responder;
    private final InetSocketAddress address;
    private final AddressSockets addressSockets;

    // The following fields are confined to the I/O thread.
    private int connections;
    private int delayed;

    /**
     * {@code hostAddresses} returns the IP addresses of this host. If the port listens on the wildcard address, each of them gets its own
     * UDP socket.
     */
    DnsPort(
            InetSocketAddress address,
            Zones zones,
            IntSupplier maxConnections,
            Function<String, BridgeCaller> callers,
            Supplier<List<InetAddress>> hostAddresses)
            throws IOException {
        this.maxConnections = maxConnections;
        this.callers = callers;
        this.responder = new DnsResponder(zones, callers, new SplittableRandom());
        Channel tcp = bind(new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new Connection())
                .bind(address));
        this.address = (InetSocketAddress) tcp.localAddress();
        Bootstrap udp =
                new Bootstrap().group(thread).channel(NioDatagramChannel.class).handler(new Datagrams());
        this.addressSockets = new AddressSockets(udp, this.address.getPort(), hostAddresses);
        if (this.address.getAddress().isAnyLocalAddress()) {
            // Unlike SO_REUSEADDR, this shares the port only with sockets of the same user.
            udp.option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
            thread.submit(addressSockets::update).awaitUninterruptibly();
        }
        var _ = bind(udp.bind(this.address));
    }

    /**
     * Opens the port.
     *
     * @param maxConnections the number of connections for which the process has file descriptors
     * @param callers returns the client with this IP address, which has no credentials
     */
    public static DnsPort open(
            InetSocketAddress address, Zones zones, IntSupplier maxConnections, Function<String, BridgeCaller> callers)
            throws IOException {
        return new DnsPort(address, zones, maxConnections, callers, AddressSockets::ofThisHost);
    }

    private Channel bind(ChannelFuture binding) throws IOException {
        if (!binding.awaitUninterruptibly().isSuccess()) {
            close();
            throw new IOException(binding.cause().getMessage(), binding.cause());
        }
        return binding.channel();
    }

    /** The port number. */
    public int port() {
        return address.getPort();
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        var _ = thread.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static String host(InetSocketAddress client) {
        return client.getAddress().getHostAddress();
    }

    @Sharable
    private final class Datagrams extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress client = packet.sender();
            InetAddress server = packet.recipient().getAddress();
            if (server.isAnyLocalAddress()) {
                addressSockets.onOtherAddress(client.getAddress());
            }
            responder
                    .overUdp(ByteBufUtil.getBytes(packet.content()), host(client), server)
                    .ifPresent(response -> respond(context, response, client));
        }

        private void respond(ChannelHandlerContext context, byte[] response, InetSocketAddress client) {
            if (delayed >= MAX_DELAYED || !callers.apply(host(client)).contact().isCutOff()) {
                send(context, response, client);
                return;
            }
            delayed++;
            Runnable late = () -> {
                delayed--;
                send(context, response, client);
            };
            var _ = context.executor().schedule(late, CUT_OFF_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void send(ChannelHandlerContext context, byte[] response, InetSocketAddress client) {
            // Drop the response if the socket is not writable, so that responses do not pile up. The client retries.
            if (context.channel().isWritable()) {
                var _ = context.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(response), client));
            }
        }

        /**
         * Logs the failure and keeps the port open. It occurs, for example, if the client has closed its port before the answer
         * arrived.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("a DNS packet was not processed", cause);
        }
    }

    private final class Connection extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel connection) {
            if (connections >= Math.min(MAX_CONNECTIONS, maxConnections.getAsInt())) {
                var _ = connection.close();
                return;
            }
            connections++;
            connection.closeFuture().addListener(closed -> connections--);
            connection
                    .pipeline()
                    .addLast(
                            new ReadTimeoutHandler(IDLE_SECONDS),
                            new LengthFieldBasedFrameDecoder(MAX_QUERY_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
                            new LengthFieldPrepender(LENGTH_BYTES),
                            new Queries());
        }
    }

    /**
     * Answers the queries of a connection one at a time, and reads only when all are answered. So a client that does not read holds at
     * most one response and the queries of one read.
     */
    private final class Queries extends SimpleChannelInboundHandler<ByteBuf> {
        private final Queue<byte[]> waiting = new ArrayDeque<>();
        private boolean sending;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.read();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
            waiting.add(ByteBufUtil.getBytes(query));
        }

        /** Runs after each read from the socket, even if the read has not delivered a complete query. */
        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            if (!sending) {
                answerOrRead(context);
            }
        }

        private void answerOrRead(ChannelHandlerContext context) {
            byte[] query = waiting.poll();
            sending = query != null;
            if (query == null) {
                context.read();
                return;
            }
            InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
            InetSocketAddress server = (InetSocketAddress) context.channel().localAddress();
            Optional<byte[]> response = responder.overTcp(query, host(client), server.getAddress());
            if (response.isEmpty()) {
                var _ = context.close();
                return;
            }
            context.writeAndFlush(Unpooled.wrappedBuffer(response.get())).addListener(sent -> {
                if (sent.isSuccess()) {
                    // As a new task, so that other clients get their turn.
                    context.executor().execute(() -> answerOrRead(context));
                } else {
                    exceptionCaught(context, sent.cause());
                }
            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("a DNS connection was closed", cause);
            var _ = context.close();
        }
    }
}
