// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.bridge.IoThreads;
import dev.muster.bridge.xds.DiscoveryService;
import dev.muster.core.Limits;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.ChannelPool;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.task.TaskFailureListener;
import dev.muster.server.tls.NodeTls;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * The client port of a node. It opens before the node has a replica, because other nodes ask for its identity during the
 * formation of the cluster. Its calls go to the {@link RpcServices}. Thread-safe.
 *
 * <p>The port limits the number of connections, the calls per connection, the size of messages, the time until a
 * connection speaks HTTP/2, and the time until a dead connection is detected. Handlers run on the threads of the
 * connections and never block.
 */
public final class RpcServer implements AutoCloseable {
    /**
     * The maximum size of a request. It exceeds the frame limit, so that an oversized frame is rejected with a clear
     * error.
     */
    private static final int MAX_MESSAGE_BYTES = Limits.MAX_FRAME_BYTES + 64 * 1024;

    /** The maximum size of a forwarded reply, which may contain the list of a large service. */
    private static final int MAX_REPLY_BYTES = 64 * 1024 * 1024;

    private static final int MAX_METADATA_BYTES = 16 * 1024;
    /**
     * The calls that a client may cancel on one connection within some seconds. Calls that end by their timeouts stay far
     * below this limit, because only few run at the same time.
     */
    private static final int MAX_CANCELLED_CALLS = 5_000;

    private static final int CANCELLED_CALLS_SECONDS = 2;

    /**
     * The handshake timeout. It is generous because a client on an overloaded host that is dropped for being slow
     * reconnects, and adds to the load.
     */
    private static final long HANDSHAKE_SECONDS = 15;

    private static final long KEEPALIVE_SECONDS = 15;
    private static final long KEEPALIVE_TIMEOUT_SECONDS = 5;
    /**
     * The keepalive interval for clients. Idle connections are normal for watches, and more frequent pings would reach
     * thousands of them at the same time.
     */
    private static final long CLIENT_KEEPALIVE_SECONDS = 60;

    private static final long STOP_MILLIS = 400;

    private final NodeTls tls;
    private final CallTracer tracer;
    private final EventLoopGroup acceptor;
    private final EventLoopGroup connections;
    private final NettyPlatform platform;
    private final RpcServices services;
    private final LocalCalls localCalls;
    private final XdsConnections xds;
    private final ReceiveBufferLimiter received;
    private final BoundedServerChannel listening;
    private final Server server;

    private boolean stopping;
    private boolean closed;

    private RpcServer(RpcConfig config, LocalNode node, NodeMetrics metrics, TaskFailureListener failures) {
        this.tls = config.tls();
        this.tracer = new CallTracer(metrics.calls());
        this.acceptor = new IoThreads("muster-accept", 1);
        this.connections = new IoThreads("muster-io", config.ioThreads());
        this.platform = new NettyPlatform(connections, failures);
        this.services = new RpcServices(config, node, metrics, platform, this::connect);
        this.localCalls = services.startLocalCalls(tracer);
        this.xds = new XdsConnections(
                services.contact(),
                services.streamCloser(),
                new ConnectionRefusals(services::clusterSize, platform::nanos));
        IntSupplier maxConnections =
                () -> Math.min(config.maxConnections(), FileDescriptorShare.CLIENT_PORT.maxConnections());
        this.received = new ReceiveBufferLimiter(services.budget(), xds::close);
        this.listening = new BoundedServerChannel(maxConnections, services.budget(), this::admit);
        platform.followAdmission(listening::isSaturated);
        this.server = build(protectedPort(config, maxConnections)
                .addStreamTracerFactory(new ServedCallTracer(node::onClientServed)));
    }

    /**
     * Opens the port. Until {@link RpcServices#serve} it offers only the services for peers, health and reflection.
     *
     * @throws UncheckedIOException if the port cannot be opened
     */
    public static RpcServer open(RpcConfig config, LocalNode node, NodeMetrics metrics, TaskFailureListener failures) {
        RpcServer rpc = new RpcServer(config, node, metrics, failures);
        try {
            rpc.server.start();
        } catch (IOException e) {
            rpc.close();
            String address =
                    config.address().getHostString() + ":" + config.address().getPort();
            throw new UncheckedIOException("cannot listen at " + address + " for clients", e);
        }
        return rpc;
    }

    /** The release of this node. */
    public String version() {
        return services.node().version();
    }

    /** Adds the service for clients of xDS. Must be called before {@link RpcServices#serve}. */
    public void add(DiscoveryService discovery) {
        services.add(discovery, xds);
    }

    /** The services behind the port. */
    public RpcServices services() {
        return services;
    }

    /** Calls the services of this port from within the process. */
    public LocalCalls localCalls() {
        return localCalls;
    }

    /** The port number. */
    public int port() {
        return server.getPort();
    }

    /** The address of the port, with a resolved host name. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.getListenSockets().get(0);
    }

    /**
     * Creates a channel to the client port of another node. It shares the threads of this port, so that a forwarded call
     * stays on one thread.
     */
    private ManagedChannel connect(String address) {
        return tls.channelTo(address)
                .flowControlWindow(LeaderBuffers.WINDOW_BYTES)
                .eventLoopGroup(connections)
                .channelType(NioSocketChannel.class)
                .maxInboundMessageSize(MAX_REPLY_BYTES)
                // Closing discards what the leader has not received; see LeaderLink#discardUndelivered.
                .withOption(ChannelOption.SO_LINGER, 0)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /** Rejects new calls and tells clients with open sessions to use another node. Further calls have no effect. */
    public synchronized void stopAccepting() {
        if (stopping) {
            return;
        }
        stopping = true;
        services.stopServing();
        server.shutdown();
        services.endStreams();
    }

    /** Closes the port and all connections without a notice to the clients. Only {@link #close} may follow. */
    public void dropConnections() {
        listening.close().awaitUninterruptibly();
        // Waits for pending registrations, because a thread that shuts down closes only the connections that it has
        // registered.
        for (EventExecutor thread : connections) {
            thread.submit(() -> {}).awaitUninterruptibly();
        }
        connections.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }

    /** Gives running calls a short time to end, and closes all connections. Further calls have no effect. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        stopAccepting();
        try {
            if (!server.awaitTermination(STOP_MILLIS, TimeUnit.MILLISECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException stopNow) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        localCalls.close();
        platform.close();
        var _ = acceptor.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
        var _ = connections.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private boolean admit(Channel connection) {
        boolean isAdmitted = xds.admit(connection);
        if (isAdmitted) {
            received.add(connection);
            ConnectionCloseObserver.observe(connection);
        }
        return isAdmitted;
    }

    private NettyServerBuilder protectedPort(RpcConfig config, IntSupplier maxConnections) {
        if (!config.anonymousXds() || !tls.requiresCertificates()) {
            return NettyServerBuilder.forAddress(config.address(), tls.clientPort());
        }
        AnonymousXdsGuard guard = new AnonymousXdsGuard(maxConnections, xds::close);
        return NettyServerBuilder.forAddress(config.address(), tls.clientPortWithOptionalCertificates())
                .addTransportFilter(guard)
                .intercept(guard);
    }

    private Server build(NettyServerBuilder port) {
        services.addUnprotected(ProtoReflectionServiceV1.newInstance());
        services.addUnprotected(reflectionForOlderTools());

        return port.channelFactory(() -> listening)
                .bossEventLoopGroup(acceptor)
                .workerEventLoopGroup(connections)
                .directExecutor()
                .fallbackHandlerRegistry(new DeferredParsingRegistry(services.methods()))
                .intercept(new BudgetInterceptor(services.budget(), new CallAborter(xds)::of))
                .addTransportFilter(ConnectionCloseObserver.filter(xds::from))
                .addStreamTracerFactory(tracer)
                .addStreamTracerFactory(received)
                .intercept(received)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .maxConcurrentCallsPerConnection(ChannelPool.MAX_CALLS_PER_CONNECTION)
                .maxRstFramesPerWindow(MAX_CANCELLED_CALLS, CANCELLED_CALLS_SECONDS)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTime(CLIENT_KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(KEEPALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .build();
    }

    // Justification: gRPC deprecates the alpha version of the protocol, but many tools and libraries support no other.
    @SuppressWarnings("deprecation")
    private static BindableService reflectionForOlderTools() {
        return ProtoReflectionService.newInstance();
    }
}
