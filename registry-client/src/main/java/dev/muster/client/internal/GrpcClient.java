// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.AccessAdmin;
import dev.muster.client.Backups;
import dev.muster.client.Candidate;
import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.Consistency;
import dev.muster.client.Election;
import dev.muster.client.EventLog;
import dev.muster.client.Explanations;
import dev.muster.client.FleetAdmin;
import dev.muster.client.LockAdmin;
import dev.muster.client.LockHolder;
import dev.muster.client.LockRequest;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.MaintenanceAdmin;
import dev.muster.client.Moment;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceQuery;
import dev.muster.client.ServiceSummary;
import dev.muster.client.ServiceView;
import dev.muster.client.WriteResult;
import dev.muster.client.internal.admin.GrpcAccessAdmin;
import dev.muster.client.internal.admin.GrpcBackups;
import dev.muster.client.internal.admin.GrpcClusterAdmin;
import dev.muster.client.internal.admin.GrpcFleetAdmin;
import dev.muster.client.internal.admin.GrpcMaintenanceAdmin;
import dev.muster.client.internal.connection.ChannelFactory;
import dev.muster.client.internal.connection.ClusterSurvey;
import dev.muster.client.internal.connection.ConnectionMonitor;
import dev.muster.client.internal.connection.Discovery;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.connection.NewestSslContext;
import dev.muster.client.internal.connection.NodePool;
import dev.muster.client.internal.connection.Probes;
import dev.muster.client.internal.connection.TokenInterceptor;
import dev.muster.client.internal.connection.UnaryCalls;
import dev.muster.client.internal.event.GrpcEventLog;
import dev.muster.client.internal.keyspace.GrpcKeyspaces;
import dev.muster.client.internal.keyspace.OpenKeyspaces;
import dev.muster.client.internal.keyspace.PrefetchedKeys;
import dev.muster.client.internal.lock.GrpcLockAdmin;
import dev.muster.client.internal.lock.GrpcLocks;
import dev.muster.client.internal.lock.hold.LockContext;
import dev.muster.client.internal.lock.legacy.InstanceLockAdmin;
import dev.muster.client.internal.lock.legacy.LockInstances;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.NettyEventLoop;
import dev.muster.client.internal.loop.Worker;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.mapping.UpgradeAdvice;
import dev.muster.client.internal.registration.Claim;
import dev.muster.client.internal.registration.GrpcRegistrations;
import dev.muster.client.internal.routing.Times;
import dev.muster.client.internal.session.ClientSession;
import dev.muster.client.internal.session.PendingWrite;
import dev.muster.client.internal.view.DiskCache;
import dev.muster.client.internal.view.LiveView;
import dev.muster.client.internal.view.WatchStream;
import dev.muster.v1.Member;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link MusterClient}. It creates the components, passes each call to the responsible one, and
 * closes them in reverse order. Thread-safe.
 *
 * <ul>
 *   <li>A write goes through {@link ClientSession} to the leader.
 *   <li>A {@code MaintainedRegistration} writes the same way.
 *   <li>A linearizable lookup shares the stream of the session while it is open. Any other read goes through
 *       {@link UnaryCalls} to any node.
 *   <li>A view is a {@link LiveView}, fed by the {@link WatchStream}.
 * </ul>
 *
 * <p>The router of the {@link NodePool} selects the node for each of them.
 */
public final class GrpcClient implements MusterClient {
    /** How long {@link #close} waits for the registry while there is no connection. */
    static final Duration DISCONNECTED_CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CERTIFICATE_CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration TERMINATION_POLL_INTERVAL = Duration.ofMillis(20);
    private static final int MAX_TERMINATION_POLLS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(GrpcClient.class);

    private final ClientOptions options;
    private final EventLoop loop;
    private final BlockingCalls blocking;
    private final Worker callbacks;
    private final Worker disk;
    private final NodePool nodePool;
    private final ConnectionMonitor monitor;
    private final HomeCluster home;
    private final ClientSession session;
    private final Discovery discovery;
    private final WatchStream watchStream;
    private final UnaryCalls calls;
    private final GrpcReads reads;
    private final GrpcRegistrations registrations;
    private final ClusterAdmin cluster;
    private final AccessAdmin access;
    private final GrpcEventLog events;
    private final Backups backups;
    private final @Nullable DiskCache diskCache;
    private final GrpcKeyspaces keyspaces;
    private final OpenKeyspaces openKeyspaces;
    private final GrpcLocks locks;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Creates a client that takes its time and threads from the loop, and its channels from the connector. */
    public GrpcClient(
            ClientOptions options, EventLoop loop, RandomGenerator random, Function<String, ManagedChannel> connector) {
        this(options, loop, random, () -> new UUID(random.nextLong(), random.nextLong()), connector);
    }

    /** Two processes that get the same value from {@code unique} can hold the same lock. */
    private GrpcClient(
            ClientOptions options,
            EventLoop loop,
            RandomGenerator random,
            Supplier<UUID> unique,
            Function<String, ManagedChannel> connector) {
        this.options = options;
        this.loop = loop;
        this.blocking = new BlockingCalls(loop, options.requestTimeout());
        callbacks = loop.newWorker("muster-client-callbacks");
        disk = loop.newWorker("muster-client-disk");
        Probes probes = new Probes(loop, options.clientName(), this::home);
        nodePool = new NodePool(options.endpoints(), connector, loop, random, probes, this::refreshMembers);
        calls = new UnaryCalls(loop, nodePool, options.requestTimeout(), random, this::home);
        reads = new GrpcReads(options, loop, blocking, calls);
        monitor = new ConnectionMonitor(loop);
        home = new HomeCluster(loop, nodePool, new ClusterSurvey(loop, calls), monitor::hasStreams);
        session = new ClientSession(
                loop,
                nodePool,
                home,
                monitor,
                options,
                calls.attemptTimeout(),
                reads::lookupAtAnyNode,
                this::membersConfirmed);
        registrations = new GrpcRegistrations(options, loop, blocking, session, random, callbacks);
        discovery = new Discovery(loop, nodePool, calls, random);
        watchStream = new WatchStream(loop, nodePool, calls, home, monitor, options.clientName());

        diskCache =
                options.diskCache().map(folder -> new DiskCache(folder, disk)).orElse(null);
        keyspaces = new GrpcKeyspaces(calls, blocking);
        openKeyspaces = new OpenKeyspaces(loop, blocking, session, calls, options.requestTimeout());
        home.addListener(openKeyspaces);
        cluster = new GrpcClusterAdmin(calls, blocking, options.endpoints());
        access = new GrpcAccessAdmin(calls, blocking, cluster::members);
        events = new GrpcEventLog(loop, blocking, nodePool, calls, callbacks, options.namespace(), this::submitWrite);
        locks = new GrpcLocks(
                new LockContext(loop, calls, home, blocking, random, options.requestTimeout()),
                options.clientName(),
                unique,
                name -> view(LockInstances.NAMESPACE, name, null, loop::execute));
        backups = new GrpcBackups(loop, blocking, nodePool, options.requestTimeout());
    }

    /** Creates a client with its own threads and connections. */
    static GrpcClient connect(ClientOptions options) {
        Optional<NewestSslContext> certificates = options.tls().map(NewestSslContext::load);
        Optional<SslContext> tls = certificates.map(Function.identity());
        NettyEventLoop loop = new NettyEventLoop();
        RandomGenerator random = new SplittableRandom();
        AtomicInteger addressOffset = new AtomicInteger(random.nextInt());
        GrpcClient client = new GrpcClient(
                options,
                loop,
                random,
                UUID::randomUUID,
                address -> ChannelFactory.connect(
                        address,
                        addressOffset.getAndIncrement(),
                        tls,
                        loop.group(),
                        options.token().stream()
                                .<ClientInterceptor>map(TokenInterceptor::new)
                                .toList()));
        certificates.ifPresent(client::checkRepeatedly);
        return client;
    }

    /** A client with long connections would not notice otherwise that its certificate expires or was renewed. */
    private void checkRepeatedly(NewestSslContext certificates) {
        loop.schedule(CERTIFICATE_CHECK_INTERVAL, () -> {
            nodePool.router().certificateChecked(certificates.check());
            checkRepeatedly(certificates);
        });
    }

    /** Returns the addresses of the nodes that this client may use. */
    List<String> nodes() {
        return nodePool.addresses();
    }

    /** Asks for crash detection. Call it before anything opens the session. */
    public GrpcClient withCrashDetection() {
        loop.execute(session::enableCrashDetection);
        return this;
    }

    @Override
    public Optional<MusterException> problem() {
        return monitor.problem();
    }

    private HomeCluster home() {
        return home;
    }

    private void membersConfirmed(List<Member> members) {
        if (options.discovery()) {
            discovery.confirmed(members);
        } else if (!members.isEmpty()) {
            nodePool.router()
                    .membersReported(members.stream().map(Member::getAddress).toList());
        }
    }

    private void refreshMembers() {
        if (options.discovery()) {
            discovery.refreshSoon();
        }
    }

    // ---- registrations --------------------------------------------------------------------------------------------

    @Override
    public void openSession() {
        checkOpen();
        session.open();
    }

    @Override
    public Registration register(ServiceInstance instance) {
        return blocking.await(registerAsync(instance));
    }

    @Override
    public CompletableFuture<Registration> registerAsync(ServiceInstance instance) {
        Objects.requireNonNull(instance, "instance");
        checkOpen();
        return registrations.register(instance);
    }

    @Override
    public Registration announce(ServiceInstance instance) {
        Objects.requireNonNull(instance, "instance");
        checkOpen();
        return registrations.announce(instance, Claim.NONE);
    }

    @Override
    public Registration announce(ServiceInstance instance, String claim) {
        Objects.requireNonNull(instance, "instance");
        Objects.requireNonNull(claim, "claim");
        Claim parsed = Claim.parse(claim);
        checkOpen();
        return registrations.announce(instance, parsed);
    }

    // ---- writes ---------------------------------------------------------------------------------------------------

    @Override
    public WriteResult write(Change change) {
        return blocking.await(writeAsync(change));
    }

    @Override
    public CompletableFuture<WriteResult> writeAsync(Change change) {
        Objects.requireNonNull(change, "change");
        return submitChange(MessageMapper.request(change, options.namespace()), List.of(change));
    }

    @Override
    public WriteResult writeAll(List<Change> changes) {
        return blocking.await(writeAllAsync(changes));
    }

    @Override
    public CompletableFuture<WriteResult> writeAllAsync(List<Change> changes) {
        Objects.requireNonNull(changes, "changes");
        return submitChange(MessageMapper.request(changes, options.namespace()), changes);
    }

    private CompletableFuture<WriteResult> submitChange(Request.Builder request, List<Change> changes) {
        return Futures.forCaller(UpgradeAdvice.add(submitWrite(request), changes), MessageMapper::writeResult);
    }

    private CompletableFuture<Result> submitWrite(Request.Builder request) {
        checkOpen();
        long deadline = loop.nanoTime() + options.requestTimeout().toNanos();
        return session.submit(PendingWrite.withDeadline(deadline, history -> request))
                .answer();
    }

    @Override
    public WriteResult writeDirect(Change change) {
        return blocking.await(writeDirectAsync(change));
    }

    @Override
    public CompletableFuture<WriteResult> writeDirectAsync(Change change) {
        Objects.requireNonNull(change, "change");
        checkOpen();
        String namespace = options.namespace();
        if (change instanceof Change.Register register) {
            return Futures.forCaller(
                    calls.write(RegistryGrpc.getRegisterMethod(), MessageMapper.register(register, namespace)),
                    response -> MessageMapper.changeResult(response.getHeader(), response.getIncarnation()));
        } else if (change instanceof Change.Deregister deregister) {
            return Futures.forCaller(
                    calls.write(RegistryGrpc.getDeregisterMethod(), MessageMapper.deregister(deregister, namespace)),
                    response -> MessageMapper.changeResult(response.getHeader(), 0));
        } else {
            return Futures.forCaller(
                    UpgradeAdvice.add(
                            calls.write(
                                    RegistryGrpc.getUpdateMethod(),
                                    MessageMapper.update((Change.Update) change, namespace)),
                            List.of(change)),
                    response -> MessageMapper.changeResult(response.getHeader(), 0));
        }
    }

    @Override
    public WriteResult writeAllDirect(List<Change> changes) {
        return blocking.await(writeAllDirectAsync(changes));
    }

    @Override
    public CompletableFuture<WriteResult> writeAllDirectAsync(List<Change> changes) {
        Objects.requireNonNull(changes, "changes");
        checkOpen();
        return Futures.forCaller(
                UpgradeAdvice.add(
                        calls.write(RegistryGrpc.getBatchMethod(), MessageMapper.batch(changes, options.namespace())),
                        changes),
                MessageMapper::batchResult);
    }

    // ---- reads ----------------------------------------------------------------------------------------------------

    @Override
    public LookupResult lookup(LookupQuery query) {
        return blocking.awaitRead(lookupAsync(query));
    }

    @Override
    public CompletableFuture<LookupResult> lookupAsync(LookupQuery query) {
        Objects.requireNonNull(query, "query");
        checkOpen();
        return reads.lookup(query, session::read);
    }

    @Override
    public ServiceView view(String namespace, String service) {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        checkOpen();
        return view(namespace.isEmpty() ? options.namespace() : namespace, service, diskCache, callbacks);
    }

    private LiveView view(String namespace, String service, @Nullable DiskCache cache, Executor listeners) {
        LiveView view = new LiveView(
                namespace, service, options.requestTimeout(), loop, blocking, listeners, cache, this::removeView);
        loop.execute(() -> watchStream.add(view));
        return view;
    }

    private void removeView(LiveView view) {
        loop.execute(() -> watchStream.remove(view));
    }

    @Override
    public Explanations explain(LookupQuery query) {
        Objects.requireNonNull(query, "query");
        checkOpen();
        return reads.explain(query);
    }

    @Override
    public Stream<ServiceSummary> services(String namespace, Consistency consistency) {
        return services(ServiceQuery.all().namespace(namespace).consistency(consistency));
    }

    @Override
    public Stream<ServiceSummary> services(String namespace, Consistency consistency, Moment moment) {
        return services(
                ServiceQuery.all().namespace(namespace).consistency(consistency).at(moment));
    }

    @Override
    public Stream<ServiceSummary> services(ServiceQuery query) {
        Objects.requireNonNull(query, "query");
        checkOpen();
        return reads.services(query);
    }

    @Override
    public EventLog events() {
        checkOpen();
        return events;
    }

    @Override
    public ClusterAdmin cluster() {
        checkOpen();
        return cluster;
    }

    @Override
    public AccessAdmin access() {
        checkOpen();
        return access;
    }

    @Override
    public FleetAdmin fleet() {
        checkOpen();
        return new GrpcFleetAdmin(calls, blocking, options.namespace());
    }

    @Override
    public MaintenanceAdmin maintenance() {
        checkOpen();
        return new GrpcMaintenanceAdmin(calls, blocking, options.namespace());
    }

    @Override
    public Backups backups() {
        checkOpen();
        return backups;
    }

    // ---- keyspaces --------------------------------------------------------------------------------------------------

    @Override
    public PrefetchedKeys keyspace(String name) {
        Objects.requireNonNull(name, "name");
        checkOpen();
        return openKeyspaces.hold(name, null);
    }

    @Override
    public PrefetchedKeys keyspace(String name, Duration reserve) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(reserve, "reserve");
        checkOpen();
        return openKeyspaces.hold(name, reserve);
    }

    @Override
    public List<String> keyspacesInUse() {
        checkOpen();
        return openKeyspaces.names();
    }

    @Override
    public GrpcKeyspaces keyspaces() {
        checkOpen();
        return keyspaces;
    }

    // ---- locks ------------------------------------------------------------------------------------------------------

    @Override
    public MusterLock lock(LockRequest request) {
        checkOpen();
        return locks.lock(request);
    }

    @Override
    public CompletableFuture<MusterLock> lockAsync(LockRequest request) {
        checkOpen();
        return locks.lockAsync(request);
    }

    @Override
    public Stream<LockHolder> locks() {
        return lockAdmin()
                .list()
                .filter(lock -> !lock.revoked())
                .map(lock -> new LockHolder(lock.name(), lock.owner(), lock.token(), lock.since()));
    }

    @Override
    public LockAdmin lockAdmin() {
        checkOpen();
        return new GrpcLockAdmin(calls, blocking, new InstanceLockAdmin(this));
    }

    @Override
    public Election elect(String name, Candidate candidate) {
        checkOpen();
        return locks.elect(name, candidate);
    }

    // ---- closing ----------------------------------------------------------------------------------------------------

    @Override
    public void close() {
        if (!closed.get()) {
            blocking.awaitClosed(closeAsync());
        }
    }

    /** Asynchronous form of {@link #close}. */
    public CompletableFuture<Void> closeAsync() {
        if (closed.compareAndSet(false, true)) {
            Futures.whenDone(ended, (nothing, failure) -> loop.execute(this::release));
            loop.execute(this::endSession);
        }
        return ended.copy();
    }

    private void endSession() {
        registrations.clientClosed();
        Duration timeout = session.isOpen() || locks.leads()
                ? options.requestTimeout()
                : Times.shorter(options.requestTimeout(), DISCONNECTED_CLOSE_TIMEOUT);
        CompletableFuture<Void> returnedKeys = openKeyspaces.closeAsync();
        watchStream.writeFinalLists();
        CompletableFuture<Void> listsWritten = CompletableFuture.runAsync(() -> {}, disk);
        // A later write could outlive close(), when the application may already delete the folder.
        disk.close();
        CompletableFuture<Void> sessionEnded = returnedKeys.thenCompose(nothing -> session.end());
        Futures.whenDone(
                CompletableFuture.allOf(sessionEnded, listsWritten, locks.closeAsync()),
                (nothing, failure) -> ended.complete(null));
        loop.schedule(timeout, () -> ended.complete(null));
    }

    private void release() {
        discovery.close();
        events.close();
        watchStream.close();
        session.close();
        calls.close();
        nodePool.close();
        callbacks.close();
        closeLoop(MAX_TERMINATION_POLLS);
        LOG.debug("client {} is closed", options.clientName());
    }

    /** The channels terminate on the event loop, so the loop is closed last. */
    private void closeLoop(int remainingPolls) {
        if (remainingPolls == 0 || nodePool.isTerminated()) {
            loop.close();
        } else {
            loop.schedule(TERMINATION_POLL_INTERVAL, () -> closeLoop(remainingPolls - 1));
        }
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new IllegalStateException("this client is closed (expected: calls before close())");
        }
    }
}
