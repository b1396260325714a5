// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real connection, behind which a handler closes on errors and at the end, as that of gRPC does. */
final class ConnectionCloseObserverTest {
    private final EventLoopGroup threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<Channel> accepted = new CompletableFuture<>();
    private final CompletableFuture<Boolean> closedByClient = new CompletableFuture<>();
    private final Socket client = new Socket();

    @BeforeEach
    void connect() throws Exception {
        Channel port = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .childHandler(new Protocol())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        client.connect(port.localAddress());
        accepted.get();
    }

    @AfterEach
    void close() throws Exception {
        client.close();
        threads.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void closeAndResetOfTheClientCount(boolean resets) throws Exception {
        client.setSoLinger(resets, 0);
        client.close();

        assertThat(closedByClient.get()).isTrue();
    }

    @Test
    void closeOfTheNodeDoesNotCount() throws Exception {
        accepted.get().close().sync();

        assertThat(closedByClient.get()).isFalse();
    }

    @Test
    void evictionDoesNotCount() throws Exception {
        threads.execute(() -> ConnectionCloseObserver.abort(accepted.join()));

        assertThat(closedByClient.get()).isFalse();
    }

    @Test
    void endOfThePortDoesNotCount() throws Exception {
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();

        assertThat(closedByClient.get()).isFalse();
    }

    @Test
    void timeoutOfTcpDoesNotCount() throws Exception {
        accepted.get().pipeline().fireExceptionCaught(new SocketException("Connection timed out"));

        assertThat(closedByClient.get()).isFalse();
    }

    private final class Protocol extends ChannelInboundHandlerAdapter {
        private ConnectionCloseObserver origin;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            origin = ConnectionCloseObserver.observe(context.channel());
            accepted.complete(context.channel());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
            var _ = context.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            var _ = context.close();
            closedByClient.complete(origin.isClient());
        }
    }
}
