// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.bridge.xds.DiscoveryService;
import dev.muster.config.system.SystemNames;
import dev.muster.core.access.Resource;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.credential.ExpiryWatch;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.AllThreadsProbeInterceptor;
import dev.muster.server.peer.LeaderLink;
import dev.muster.server.peer.LeaderLocator;
import dev.muster.server.peer.NodeConnector;
import dev.muster.server.problem.ClientProblems;
import dev.muster.server.problem.NotifierBoard;
import dev.muster.server.problem.RefusedCertificates;
import dev.muster.server.replica.PartitionDetector;
import dev.muster.server.replica.PartitionStreamCloser;
import dev.muster.server.rpc.access.AccessDryRun;
import dev.muster.server.rpc.access.AccessInterceptor;
import dev.muster.server.rpc.access.AccessMonitor;
import dev.muster.server.rpc.access.Authenticator;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.access.CertificateRule;
import dev.muster.server.rpc.access.DenialLog;
import dev.muster.server.rpc.access.LocalReadAuthorizer;
import dev.muster.server.rpc.access.RateInterceptor;
import dev.muster.server.rpc.access.RequestRateLimiter;
import dev.muster.server.rpc.service.AccessService;
import dev.muster.server.rpc.service.BackupsService;
import dev.muster.server.rpc.service.ClusterService;
import dev.muster.server.rpc.service.EventsService;
import dev.muster.server.rpc.service.ExpiringCredentialsHandler;
import dev.muster.server.rpc.service.HealthReporter;
import dev.muster.server.rpc.service.KeyspaceService;
import dev.muster.server.rpc.service.LeaseService;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.MaintenanceService;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.rpc.service.PeerService;
import dev.muster.server.rpc.service.ProblemsGrpcService;
import dev.muster.server.rpc.service.Reads;
import dev.muster.server.rpc.service.RegistryService;
import dev.muster.server.rpc.service.ServiceDependencies;
import dev.muster.server.rpc.service.UnaryCallCompleter;
import dev.muster.server.rpc.service.WatchService;
import dev.muster.server.rpc.service.Writes;
import dev.muster.server.rpc.session.SessionService;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.Platform;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.Permission;
import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * The gRPC services of a node, without a transport: {@link RpcServer} passes the calls of the client port to {@link #methods}.
 * At first there are only the services for peers and health. {@link #serve} adds those of the registry. Thread-safe.
 */
public final class RpcServices {
    private static final Duration READINESS_INTERVAL = Duration.ofMillis(250);

    private final NodeTls tls;
    private final LocalNode node;
    private final NodeMetrics metrics;
    private final Platform platform;
    private final NodeConnector connector;
    private final MemoryBudget budget;
    private final UnaryCallCompleter unary;
    private final HealthReporter healthReporter;
    private final ExpiryWatch expiring;
    private final ClientProblems clientProblems;
    private final Authenticator authenticator;
    private final CertificateRule certificates;
    private final ServerInterceptor callers;
    private final RequestRateLimiter rates;
    private final AccessDryRun dryRun;
    private final LocalReadAuthorizer localReads;
    private final PartitionDetector contact;
    private final PartitionStreamCloser streamCloser;
    private final MethodRegistry methods;

    /** The services that have to end their calls when the node stops. */
    private final List<AutoCloseable> services = new ArrayList<>();
    /** The tasks that check whether the clients of open streams still have their permissions. */
    private final List<Runnable> accessChecks = new ArrayList<>();

    private volatile IntSupplier clusterSize = () -> 0;

    /** {@code connector} creates the channels for calls that are forwarded to the leader. */
    public RpcServices(
            RpcConfig config, LocalNode node, NodeMetrics metrics, Platform platform, NodeConnector connector) {
        this.tls = config.tls();
        this.node = node;
        this.methods = new MethodRegistry(node.health()::waitingBecause);
        this.metrics = metrics;
        this.platform = platform;
        this.connector = connector;
        this.budget = new MemoryBudget(config.heapBytes(), platform::nanos);
        this.unary = new UnaryCallCompleter(platform.executor(), platform::withTimeout);
        this.healthReporter = new HealthReporter(node.health(), platform.executor());
        this.expiring = new ExpiryWatch(platform::epochMillis);
        tls.reportCertificatesTo(expiring);
        this.clientProblems = new ClientProblems(
                new RefusedCertificates(platform::epochMillis),
                expiring,
                new NotifierBoard(platform::epochMillis),
                platform::epochMillis);
        this.authenticator = new Authenticator(platform::epochMillis, expiring, clientProblems.refused());
        this.certificates = new CertificateRule(tls, authenticator);
        this.callers = Caller.interceptor(node.info().node(), authenticator, tls);
        this.rates = new RequestRateLimiter(config.requestsPerSecond(), platform::nanos, metrics.calls()::onLimited);
        this.dryRun = new AccessDryRun(platform::epochMillis);
        this.localReads = new LocalReadAuthorizer(node.info().node(), authenticator, certificates, rates, dryRun);
        this.contact = new PartitionDetector(platform::nanos);
        this.streamCloser = new PartitionStreamCloser(contact, platform::nanos);
        metrics.memory().follow(budget);
        methods.add(healthReporter.service(), new AllThreadsProbeInterceptor(platform));
        methods.add(new PeerService(node.peers(), null, unary), tls.nodesOnly(), callers);
    }

    /** Adds a service that anyone may call. */
    void addUnprotected(BindableService service) {
        methods.add(service);
    }

    /** Adds the service for clients of xDS, which checks permissions itself. Must be called before {@link #serve}. */
    synchronized void add(DiscoveryService discovery, XdsConnections connections) {
        services.add(discovery);
        accessChecks.add(discovery::checkAccess);
        methods.add(discovery, connections, callers, new RateInterceptor(rates));
    }

    /**
     * Adds the services of the registry. Must be called once.
     *
     * @param leader knows the leader, to which {@code link} forwards calls
     * @param loop runs periodic checks of readiness and access
     */
    public synchronized void serve(ServiceDependencies backend, LeaderLocator leader, LeaderLink link, EventLoop loop) {
        NodeInfo info = node.info();
        Reads reads =
                new Reads(backend.replica(), backend.freshness(), backend.events(), platform::withTimeout, budget);
        budget.follow(() -> backend.replica().state().estimatedBytes());
        Writes writes = new Writes(backend.replica(), unary);
        Forwarder forwarder = new Forwarder(info.node(), leader, link, platform, budget);
        DenialLog denials = DenialLog.start(loop, backend.reports(), metrics.calls());
        SessionService sessions = new SessionService(new SessionService.Dependencies(
                info,
                backend.replica(),
                reads,
                backend.keepAlives(),
                backend.crashes(),
                platform,
                denials,
                dryRun,
                rates));
        BackupsService backups =
                new BackupsService(info, backend.replica(), reads, backend.entries(), streamCloser, metrics::onBackup);
        // A separate thread: encoding the explanations of a large service takes seconds, during which the reply threads
        // would send no renewals.
        EventLoop explaining = platform.newLoop("explain");
        services.addAll(List.of(backups, sessions, explaining));
        WatchService watches = new WatchService(info, backend, streamCloser, platform::withTimeout, denials);
        ClusterService cluster = new ClusterService(
                node,
                backend,
                () -> tls.certificateExpiry().getOrDefault(NodeTls.NODE, Instant.EPOCH),
                backups.sent(),
                unary,
                platform::nanos);
        ProblemsGrpcService problems = new ProblemsGrpcService(
                backend,
                node.health(),
                clientProblems,
                info.temporary() ? Optional.empty() : Optional.of(backups.sent()),
                reads,
                unary);
        accessChecks.addAll(List.of(sessions::checkAccess, watches::checkAccess));
        FloorInterceptor floor = new FloorInterceptor(backend.replica());
        RateInterceptor limiter = new RateInterceptor(rates);
        AccessInterceptor access = new AccessInterceptor(backend.replica(), denials, dryRun);

        authenticator.follow(backend.replica());
        clusterSize = () -> backend.replica().members().size();

        backend.replica().addListener(new StateChurnListener(budget.earlierStates()));
        backend.replica().addListener(forwarder);
        backend.replica().addListener(sessions);
        backend.replica().addListener(AccessMonitor.start(loop, platform.executor(), accessChecks));
        for (BindableService service : List.of(
                new RegistryService(reads, writes, unary, new UnaryCallCompleter(explaining, platform::withTimeout)),
                new LeaseService(backend.replica(), backend.keepAlives(), writes, unary),
                backend.locks(),
                backend.fleet(),
                problems,
                new MaintenanceService(backend.replica(), reads, writes, unary, explaining),
                new KeyspaceService(reads, writes, unary, platform::epochMillis),
                cluster,
                watches,
                new AccessService(
                        backend.replica(),
                        backend.freshness(),
                        writes,
                        dryRun,
                        new ExpiringCredentialsHandler(backend.replica(), expiring, backend.expiringAt()),
                        unary),
                new EventsService(backend.events(), reads, streamCloser, unary),
                backups)) {
            methods.add(service, floor, callers, forwarder, limiter, access);
        }
        methods.add(sessions, floor, callers, backend.disconnects(), forwarder, limiter, access);
        methods.add(new PeerService(node.peers(), backend, unary), tls.nodesOnly(), callers, forwarder, access);
        methods.complete();
        healthReporter.follow(backend.replica());
        contact.follow(healthReporter::isReady);
        loop.every(READINESS_INTERVAL, () -> {
            streamCloser.check();
            healthReporter.report(backend.replica());
        });
        explaining.every(
                ExpiryWatch.INTERVAL,
                () -> expiring.sweep(backend.replica().state().access()));
        // The metrics show the names of clients only to callers that may read all services. Such callers can also find
        // these names in the events.
        metrics.followCredentials(
                () -> expiring.list(backend.replica().state().access()),
                identity -> backend.replica()
                        .state()
                        .access()
                        .allows(identity, Permission.PERMISSION_READ, new Resource("*", "*")));
        metrics.followStatus(cluster::status);
        metrics.followProblems(problems::known);
        metrics.followKeepers(() -> {
            ServiceEntry keepers =
                    backend.replica().state().catalog().service(SystemNames.NAMESPACE, SystemNames.KEEPERS);
            return keepers == null ? 0 : keepers.size();
        });
        metrics.followState(backend.replica()::state, platform::epochMillis);
    }

    /** The identity of this node. */
    public NodeInfo node() {
        return node.info();
    }

    /** The memory budget of this node for clients and responses. */
    public MemoryBudget budget() {
        return budget;
    }

    /** The metrics of this node. */
    public NodeMetrics metrics() {
        return metrics;
    }

    /** Allows callers with this token to do everything, if this node is the leader. */
    public void acceptLocalOperator(String token) {
        authenticator.acceptLocalOperator(token);
    }

    /**
     * Returns the access checks for clients that are answered directly from the state of this node, without a gRPC
     * call.
     */
    public LocalReadAuthorizer localReads() {
        return localReads;
    }

    /** Knows whether this node is cut off from the majority. */
    PartitionDetector contact() {
        return contact;
    }

    /** Ends streams while this node is cut off. */
    PartitionStreamCloser streamCloser() {
        return streamCloser;
    }

    /** The number of members; 0 before {@link #serve}. */
    int clusterSize() {
        return clusterSize.getAsInt();
    }

    /** The methods of all services. */
    public HandlerRegistry methods() {
        return methods;
    }

    /** The clocks and threads of the services. */
    public Platform platform() {
        return platform;
    }

    /** Creates the channels for calls that are forwarded to the leader. */
    public NodeConnector connector() {
        return connector;
    }

    /** Starts a server for calls from within the process. */
    LocalCalls startLocalCalls(CallTracer tracer) {
        return LocalCalls.start(methods, certificates, tracer, budget);
    }

    /** Tells load balancers that this node does not serve any more. */
    public void stopServing() {
        healthReporter.stop();
    }

    /** Tells clients with open sessions and backups to use another node. The transport must not accept calls any more. */
    public synchronized void endStreams() {
        for (AutoCloseable service : services) {
            try {
                service.close();
            } catch (Exception failure) {
                platform.failures().onTaskFailure("stop", failure);
            }
        }
    }
}
