// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.probe;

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
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs probes on one thread without blocking, so a silent target costs a socket and no thread. */
public final class ProbeClient implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("muster-probes", true), NioIoHandler.newFactory());
    private final Bootstrap bootstrap = new Bootstrap()
            .group(loop)
            .channelFactory((ChannelFactory<Channel>) NioSocketChannel::new)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
            .disableResolver();

    /** Returns the event loop on which {@link #start} and the action that it returns must be called, and on which the receiver runs. */
    public ScheduledExecutorService thread() {
        return loop;
    }

    /** Probes exactly this address. Returns an action that ends the probe with a timeout. */
    public Runnable start(ProbeRequest request, InetSocketAddress address, Consumer<ProbeOutcome> receiver) {
        Probe probe = new Probe(request, address, receiver);
        probe.connection.open(bootstrap, address);
        return () -> probe.connection.fail(CheckProblem.TIMEOUT);
    }

    /** One running probe: its first connection and, if that fails, possibly a retry on a second connection within the same timeout. */
    private final class Probe {
        private final InetSocketAddress address;
        private final Consumer<ProbeOutcome> receiver;
        private ProbeConnection connection;

        Probe(ProbeRequest request, InetSocketAddress address, Consumer<ProbeOutcome> receiver) {
            this.address = address;
            this.receiver = receiver;
            this.connection = new ProbeConnection(request, this::ended);
        }

        private void ended(ProbeOutcome outcome) {
            // Report nothing during shutdown: connections that close() ends say nothing about their targets.
            if (!loop.isShuttingDown()) {
                connection.secondTry(outcome).ifPresentOrElse(this::tryAgain, () -> receiver.accept(outcome));
            }
        }

        private void tryAgain(ProbeRequest request) {
            connection = new ProbeConnection(request, this::ended);
            connection.open(bootstrap, address);
        }
    }

    /** Ends all probes without an outcome. Called on another thread. */
    @Override
    public void close() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
