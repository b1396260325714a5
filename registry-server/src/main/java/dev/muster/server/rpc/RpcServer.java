// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.bridge.IoThreads;
import dev.muster.bridge.xds.DiscoveryService;
import dev.muster.core.Limits;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.ChannelPool;
import dev.muster.server.peer.LeaderLink;
import dev.muster.server.peer.LeaderLocator;
import dev.muster.server.rpc.access.AccessDryRun;
import dev.muster.server.rpc.access.AccessInterceptor;
import dev.muster.server.rpc.access.AccessMonitor;
import dev.muster.server.rpc.access.Authenticator;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.CertificateRule;
import dev.muster.server.rpc.access.DenialLog;
import dev.muster.server.rpc.access.LocalReads;
import dev.muster.server.rpc.access.RateInterceptor;
import dev.muster.server.rpc.access.RequestRates;
import dev.muster.server.rpc.service.AccessService;
import dev.muster.server.rpc.service.Backend;
import dev.muster.server.rpc.service.BackupsService;
import dev.muster.server.rpc.service.ClusterService;
import dev.muster.server.rpc.service.EventsService;
import dev.muster.server.rpc.service.HealthReporter;
import dev.muster.server.rpc.service.KeyspaceService;
import dev.muster.server.rpc.service.LeaseService;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.rpc.service.PeerService;
import dev.muster.server.rpc.service.Reads;
import dev.muster.server.rpc.service.RegistryService;
import dev.muster.server.rpc.service.Unary;
import dev.muster.server.rpc.service.WatchService;
import dev.muster.server.rpc.service.Writes;
import dev.muster.server.rpc.session.SessionService;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.GuardedTask;
import dev.muster.server.task.TaskFailureListener;
import dev.muster.server.tls.NodeTls;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The client port of a node. It opens before the node has a replica, because other nodes ask for its identity during the
 * formation of the cluster. {@link #serve} adds the services of the registry. Thread-safe.
 *
 * <p>The port limits the number of connections, the calls per connection, the size of messages, the time until a
 * connection speaks HTTP/2, and the time until a dead connection is detected. Handlers run on the threads of the
 * connections and never block.
 */
public final class RpcServer implements AutoCloseable {
    /** More than the largest frame, so that a frame that is too large is rejected with a clear error. */
    private static final int MAX_MESSAGE_BYTES = Limits.MAX_FRAME_BYTES + 64 * 1024;

    /** The size of a forwarded reply, which may contain the list of a large service. */
    private static final int MAX_REPLY_BYTES = 64 * 1024 * 1024;

    private static final int MAX_METADATA_BYTES = 16 * 1024;
    /**
     * The calls that a client may cancel on one connection within some seconds. Calls that end by their timeouts stay far
     * below this limit, because only few run at the same time.
     */
    private static final int MAX_CANCELLED_CALLS = 5_000;

    private static final int CANCELLED_CALLS_SECONDS = 2;
    private static final int REPLY_THREADS = 2;

    private static final long HANDSHAKE_SECONDS = 5;
    private static final long KEEPALIVE_SECONDS = 15;
    private static final long KEEPALIVE_TIMEOUT_SECONDS = 5;
    /** Idle connections are normal for watches. More frequent pings would reach thousands of them at the same time. */
    private static final long CLIENT_KEEPALIVE_SECONDS = 60;

    private static final long STOP_MILLIS = 400;
    private static final Duration READINESS_INTERVAL = Duration.ofMillis(250);

    private final NodeTls tls;
    private final LocalNode node;
    private final NodeMetrics metrics;
    private final CallTracer tracer;
    private final TaskFailureListener failures;
    private final EventLoopGroup acceptor;
    private final EventLoopGroup connections;
    private final ExecutorService replyThreads;
    private final Executor executor;
    private final Unary unary;
    private final HealthReporter healthReporter;
    private final Authenticator authenticator = new Authenticator(System::currentTimeMillis);
    private final ServerInterceptor callers;
    private final RequestRates rates;
    private final AccessDryRun dryRun = new AccessDryRun(System::currentTimeMillis);
    private final MethodRegistry methods = new MethodRegistry();
    private final LocalCalls localCalls;
    private final LocalReads localReads;
    private final BoundedServerChannel listening;
    private final Server server;

    /** The services that have to end their calls when the node stops. */
    private final List<AutoCloseable> services = new ArrayList<>();
    /** Check whether the clients of open streams still have their permissions. */
    private final List<Runnable> accessChecks = new ArrayList<>();

    private boolean stopping;
    private boolean closed;

    private RpcServer(RpcConfig config, LocalNode node, NodeMetrics metrics, TaskFailureListener failures) {
        this.tls = config.tls();
        this.node = node;
        this.metrics = metrics;
        this.tracer = new CallTracer(metrics.calls());
        this.failures = failures;
        this.acceptor = new IoThreads("muster-accept", 1);
        this.connections = new IoThreads("muster-io", config.ioThreads());
        this.replyThreads = new ThreadPoolExecutor(
                REPLY_THREADS,
                REPLY_THREADS,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("muster-replies", true),
                // The replica stops after this port, and its listeners must not throw.
                new ThreadPoolExecutor.DiscardPolicy());
        this.executor = task -> replyThreads.execute(new GuardedTask("replies", failures, task));
        this.unary = new Unary(executor);
        this.healthReporter = new HealthReporter(node.health(), executor);
        this.callers = Caller.interceptor(node.info().node(), authenticator, tls);
        this.rates = new RequestRates(config.requestsPerSecond(), System::nanoTime, metrics.calls()::onLimited);
        CertificateRule certificates = new CertificateRule(tls, authenticator);
        this.localCalls = LocalCalls.start(methods, certificates, tracer);
        this.localReads = new LocalReads(node.info().node(), authenticator, certificates, rates, dryRun);
        this.listening = new BoundedServerChannel(
                () -> Math.min(config.maxConnections(), FileDescriptors.CLIENT_PORT.maxConnections()));
        this.server = build(config.address());
    }

    /**
     * Opens the port. Until {@link #serve} it offers only the services for peers, health and reflection.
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

    /** Adds the service for clients of xDS, which checks permissions itself. Must be called before {@link #serve}. */
    public synchronized void add(DiscoveryService discovery) {
        services.add(discovery);
        accessChecks.add(discovery::checkAccess);
        methods.add(discovery, callers, new RateInterceptor(rates));
    }

    /**
     * Adds the services of the registry. Must be called once.
     *
     * @param leader knows the leader, to which {@code link} forwards calls
     * @param loop runs periodic checks of readiness and access
     */
    public synchronized void serve(Backend backend, LeaderLocator leader, LeaderLink link, EventLoop loop) {
        NodeInfo info = node.info();
        Reads reads = new Reads(backend.replica(), backend.freshness(), backend.events());
        Writes writes = new Writes(backend.replica(), unary);
        Forwarder forwarder = new Forwarder(info.node(), leader, link, executor);
        DenialLog denials = DenialLog.start(loop, backend.reports(), metrics.calls());
        SessionService sessions = new SessionService(new SessionService.Dependencies(
                info,
                backend.replica(),
                reads,
                backend.keepAlives(),
                executor,
                this::connectionThread,
                denials,
                dryRun,
                rates));
        BackupsService backups =
                new BackupsService(info, backend.replica(), reads, backend.entries(), metrics::onBackup);
        services.addAll(List.of(backups, sessions));
        WatchService watches = new WatchService(info, backend);
        ClusterService cluster = new ClusterService(
                node,
                backend,
                () -> tls.certificateExpiry().getOrDefault(NodeTls.NODE, Instant.EPOCH),
                unary,
                System::nanoTime);
        accessChecks.addAll(List.of(sessions::checkAccess, watches::checkAccess));
        RateInterceptor limiter = new RateInterceptor(rates);
        AccessInterceptor access = new AccessInterceptor(backend.replica(), denials, dryRun);

        authenticator.follow(backend.replica());

        backend.replica().addListener(forwarder);
        backend.replica().addListener(sessions);
        backend.replica().addListener(AccessMonitor.start(loop, executor, accessChecks));
        for (BindableService service : List.of(
                new RegistryService(reads, writes, unary),
                new LeaseService(backend.replica(), backend.keepAlives(), writes, unary),
                new KeyspaceService(reads, writes, unary),
                sessions,
                cluster,
                watches,
                new AccessService(backend.replica(), backend.freshness(), writes, dryRun, unary),
                new EventsService(backend.events(), reads, unary),
                backups)) {
            methods.add(service, callers, forwarder, limiter, access);
        }
        methods.add(new PeerService(node.peers(), backend, unary), tls.nodesOnly(), callers, forwarder, access);
        methods.complete();
        healthReporter.follow(backend.replica());
        loop.every(READINESS_INTERVAL, healthReporter::reportSoon);
        metrics.followStatus(cluster::status);
        metrics.followKeepers(() -> {
            ServiceEntry keepers = backend.replica().state().catalog().service("muster", "keeper");
            return keepers == null ? 0 : keepers.size();
        });
        metrics.followBackups(
                () -> RegularBackups.count(backend.replica().state().catalog()));
    }

    /** The identity of this node. */
    public NodeInfo node() {
        return node.info();
    }

    /** The release of this node. */
    public String version() {
        return node.info().version();
    }

    /** The metrics of this node. */
    public NodeMetrics metrics() {
        return metrics;
    }

    /** Allows callers with this token to do everything, if this node is the leader. */
    public void acceptLocalOperator(String token) {
        authenticator.acceptLocalOperator(token);
    }

    /** All services of the port. */
    public List<ServerServiceDefinition> services() {
        return server.getServices();
    }

    /** Calls the services of this port from within the process. */
    public LocalCalls localCalls() {
        return localCalls;
    }

    /** Admits clients of the process that read the state of this node themselves. */
    public LocalReads localReads() {
        return localReads;
    }

    /** The port number. */
    public int port() {
        return server.getPort();
    }

    /** The address of the port, with a resolved host name. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.getListenSockets().get(0);
    }

    /** Runs tasks that create or forward replies. */
    public Executor executor() {
        return executor;
    }

    /**
     * Creates a channel to the client port of another node. It shares the threads of this port, so that a forwarded call
     * stays on one thread.
     */
    public ManagedChannel connect(String address) {
        return tls.channelTo(address)
                .eventLoopGroup(connections)
                .channelType(NioSocketChannel.class)
                .maxInboundMessageSize(MAX_REPLY_BYTES)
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
        healthReporter.stop();
        server.shutdown();
        services.forEach(this::close);
    }

    /** Closes the port and all connections without a notice to the clients. Only {@link #close} may follow. */
    public void dropConnections() {
        listening.close().awaitUninterruptibly();
        // A thread closes only those connections at its end that it has registered before.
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
        replyThreads.shutdown();
        var unusedAcceptor = acceptor.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
        var unusedConnections = connections.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void close(AutoCloseable service) {
        try {
            service.close();
        } catch (Exception failure) {
            failures.onTaskFailure("stop", failure);
        }
    }

    /** Returns the thread of the current connection. Frames that are sent from this thread need no handover to it. */
    private Executor connectionThread() {
        for (EventExecutor thread : connections) {
            if (thread.inEventLoop()) {
                return task -> thread.execute(new GuardedTask("replies", failures, task));
            }
        }
        return executor;
    }

    private Server build(InetSocketAddress address) {
        methods.add(healthReporter.service());
        methods.add(ProtoReflectionServiceV1.newInstance());
        methods.add(reflectionForOlderTools());
        methods.add(new PeerService(node.peers(), null, unary), tls.nodesOnly(), callers);
        return NettyServerBuilder.forAddress(address, tls.clientPort())
                .channelFactory(() -> listening)
                .bossEventLoopGroup(acceptor)
                .workerEventLoopGroup(connections)
                .directExecutor()
                .fallbackHandlerRegistry(methods)
                .addStreamTracerFactory(tracer)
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
