// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.probe;

import dev.muster.config.check.CheckProblem;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs all probes on one thread, without blocking. Only the resolver of the operating system needs further threads.
 *
 * <p>A silent target costs a socket and no thread; thousands of them would fill any pool. The keeper has probes of its
 * own: they are few, take URLs and commands from a trusted file, and accept redirects as success.
 */
public final class SocketTransport implements Transport, AutoCloseable {
    private static final int RESOLVER_THREADS = 16;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("muster-checker", true), NioIoHandler.newFactory());
    private final ThreadPoolExecutor resolver = new ThreadPoolExecutor(
            RESOLVER_THREADS,
            RESOLVER_THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("muster-checker-dns", true),
            new ThreadPoolExecutor.DiscardPolicy());
    private final Bootstrap bootstrap = new Bootstrap()
            .group(loop)
            .channelFactory((ChannelFactory<Channel>) NioSocketChannel::new)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
            .disableResolver();
    private final TargetTls tls;

    /** Creates a transport that trusts these authorities; those of the JVM if there are none. */
    public SocketTransport(List<X509Certificate> authorities) {
        this.tls = new TargetTls(authorities);
        resolver.allowCoreThreadTimeOut(true);
    }

    /** Returns the thread of all calls and callbacks. */
    public ScheduledExecutorService thread() {
        return loop;
    }

    @Override
    public void resolve(String name, Consumer<List<InetAddress>> receiver) {
        var unused =
                CompletableFuture.supplyAsync(() -> addresses(name), resolver).thenAcceptAsync(receiver, loop);
    }

    private static List<InetAddress> addresses(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException | IllegalArgumentException noAddress) {
            return List.of();
        }
    }

    @Override
    public Runnable start(ProbeTarget target, InetSocketAddress address, Consumer<ProbeOutcome> receiver) {
        // Connections that close() ends say nothing about their targets.
        ProbeConnection connection = new ProbeConnection(target, tls, outcome -> {
            if (!loop.isShuttingDown()) {
                receiver.accept(outcome);
            }
        });
        connection.open(bootstrap, address);
        return () -> connection.fail(CheckProblem.TIMEOUT);
    }

    /** Ends all probes without an outcome. Called on another thread. */
    @Override
    public void close() {
        resolver.shutdownNow();
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
