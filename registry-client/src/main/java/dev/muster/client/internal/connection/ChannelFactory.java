// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.address.HostResolver;
import dev.muster.client.internal.loop.NettyEventLoop;
import dev.muster.client.internal.routing.RoutingTimeouts;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Creates the gRPC channels of a client. They use the given event loop group. They send no keep-alive
 * pings, because the streams of a client detect a silent node themselves. Thread-safe.
 */
public final class ChannelFactory {
    /** No limit on inbound messages: a list arrives in one message, and the limits of a service allow more than 1 GB. */
    private static final int MAX_MESSAGE_BYTES = Integer.MAX_VALUE;

    /**
     * After this time gRPC tries the next address of the host. A machine that is down does not reject connections, it
     * just drops the packets.
     */
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    private ChannelFactory() {}

    /**
     * Creates a channel to {@code host:port} that uses only the threads and sockets of the loop. It connects on first use. If the host
     * has several addresses, {@code addressOffset} selects the first to try. Without {@code tls} the channel uses plaintext.
     */
    public static ManagedChannel connect(
            String address,
            int addressOffset,
            Optional<SslContext> tls,
            NettyEventLoop loop,
            List<ClientInterceptor> interceptors) {
        return builder(address, addressOffset, tls, loop.group(), interceptors)
                .channelFactory(() -> new SpinDetectingChannel(loop.openSocket(), loop::fail))
                // Name lookups and TLS handshakes would otherwise use gRPC's shared threads, which outlive the client.
                .offloadExecutor(task -> loop.runOnNewWorker("muster-client-connect", task))
                .build();
    }

    /** Creates a channel to {@code host:port} on an event loop group that several clients share. It also uses gRPC's shared threads. */
    public static ManagedChannel connect(
            String address,
            int addressOffset,
            Optional<SslContext> tls,
            EventLoopGroup group,
            List<ClientInterceptor> interceptors) {
        return builder(address, addressOffset, tls, group, interceptors)
                .channelType(NioSocketChannel.class)
                .build();
    }

    private static NettyChannelBuilder builder(
            String address,
            int addressOffset,
            Optional<SslContext> tls,
            EventLoopGroup group,
            List<ClientInterceptor> interceptors) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(HostResolver.target(address, addressOffset));
        return tls.map(builder::sslContext)
                .orElseGet(builder::usePlaintext)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .eventLoopGroup(group)
                .idleTimeout(RoutingTimeouts.IDLE_CONNECTION.toSeconds(), TimeUnit.SECONDS)
                .directExecutor()
                .intercept(interceptors)
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES);
    }
}
