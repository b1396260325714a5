// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.support.Child;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** HTTP servers on ports of loopback, which can fall silent. Thread-safe. */
public final class HttpTargets implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Integer> ports;
    private final AtomicLong requests = new AtomicLong();
    private volatile boolean isSilent;

    public HttpTargets(int count) {
        ServerBootstrap server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new Responder());
        ports = Stream.generate(() -> server.bind(InetAddress.getLoopbackAddress(), 0)
                        .syncUninterruptibly()
                        .channel())
                .limit(count)
                .map(channel -> ((InetSocketAddress) channel.localAddress()).getPort())
                .toList();
    }

    /** Returns the registration of an instance with a check of one of the servers. */
    public Change registration(String service, int number, String every) {
        return Change.register(ServiceInstance.of(service, "i" + number)
                .endpoint("http", "127.0.0.1", ports.get(number % ports.size()))
                .status(InstanceStatus.STARTING)
                .metadata(
                        Check.METADATA_KEY,
                        Check.of(Map.of("http", "http", "every", every)).toJson()));
    }

    /** Starts a checker that may probe only these servers. It ends with the cluster. */
    public Child startChecker(TestCluster cluster, String log, String... options) {
        List<String> arguments = new ArrayList<>(List.of(
                "checker",
                "--endpoints=" + String.join(",", cluster.endpoints()),
                ports.stream().map(String::valueOf).collect(Collectors.joining(",", "--allow=127.0.0.1:", ""))));
        arguments.addAll(List.of(options));
        Child checker = Release.startCurrent(cluster.folder(), log, "dev.muster.cli.Main", arguments);
        cluster.<AutoCloseable>closedWithCluster(checker::kill);
        return checker;
    }

    public void setSilent(boolean silent) {
        isSilent = silent;
    }

    long requests() {
        return requests.get();
    }

    @Override
    public void close() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @ChannelHandler.Sharable
    private final class Responder extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf request) {
            requests.incrementAndGet();
            if (!isSilent) {
                var _ = context.writeAndFlush(
                                ByteBufUtil.writeAscii(context.alloc(), "HTTP/1.1 204 No Content\r\n\r\n"))
                        .addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
            var _ = context.close();
        }
    }
}
