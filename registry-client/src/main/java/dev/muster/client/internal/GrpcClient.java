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
import dev.muster.client.HealthAdmin;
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
import dev.muster.client.internal.admin.GrpcHealthAdmin;
import dev.muster.client.internal.admin.GrpcMaintenanceAdmin;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.connection.ChannelFactory;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.connection.NewestSslContext;
import dev.muster.client.internal.connection.NodePool;
import dev.muster.client.internal.connection.TokenInterceptor;
import dev.muster.client.internal.event.GrpcEventLog;
import dev.muster.client.internal.keyspace.GrpcKeyspaces;
import dev.muster.client.internal.keyspace.OpenKeyspaces;
import dev.muster.client.internal.keyspace.PrefetchedKeys;
import dev.muster.client.internal.lock.GrpcLockAdmin;
import dev.muster.client.internal.lock.GrpcLocks;
import dev.muster.client.internal.lock.LockContext;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.NettyEventLoop;
import dev.muster.client.internal.loop.PendingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Worker;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.registration.GrpcRegistrations;
import dev.muster.client.internal.registration.IncarnationClaim;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.client.internal.session.ClientSession;
import dev.muster.client.internal.session.PendingWrite;
import dev.muster.client.internal.view.DiskCache;
import dev.muster.client.internal.view.GrpcViews;
import dev.muster.client.internal.view.LiveView;
import dev.muster.client.internal.view.WatchStream;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Request;
import dev.muster.v1.Result;
import dev.muster.v1.UpdateRequest;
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
 *       {@link ApplicationCalls} to any node.
 *   <li>A view is a {@link LiveView}, fed by the {@link WatchStream}.
 * </ul>
 *
 * <p>The router of the {@link NodePool} selects the node for each of them. After a failure, the {@link RestartingLoop} replaces the
 * {@link ClientParts}, so all other components get those through suppliers.
 */
public final class GrpcClient implements MusterClient {
    /** How long {@link #close} waits for the registry while there is no connection. */
    static final Duration DISCONNECTED_CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CERTIFICATE_CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration TERMINATION_POLL_INTERVAL = Duration.ofMillis(2);
    private static final int MAX_TERMINATION_POLLS = 250;
    private static final int MAX_RESTARTS_WHILE_CLOSING = 10;
    /** How long {@link #close} waits for the threads. Only a listener of the application or a name lookup takes that long. */
    private static final Duration THREAD_END_TIMEOUT = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(GrpcClient.class);

    private final ClientOptions options;
    private final RandomGenerator random;
    private final Function<String, ManagedChannel> connector;
    private final RestartingLoop loop;
    private final BlockingCalls blocking;
    private final Worker callbacks;
    private final Worker disk;
    private final ApplicationCalls calls;
    private final GrpcViews views;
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

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile ClientParts parts;
    private volatile boolean closed;
    /** Whether closing has begun on the event loop. {@code closeDeadline} is its deadline on the loop's clock. */
    private boolean isEnding;

    private long closeDeadline;
    private int restartsWhileClosing;

    /** Creates a client that takes its time and threads from the loop, and its channels from the connector. */
    public GrpcClient(
            ClientOptions options, EventLoop loop, RandomGenerator random, Function<String, ManagedChannel> connector) {
        this(options, loop, random, () -> new UUID(random.nextLong(), random.nextLong()), connector);
    }

    /**
     * Creates a client. {@code unique} supplies the ids that identify contenders for locks. They must be globally unique, because two
     * processes with the same id could hold the same lock at once.
     */
    private GrpcClient(
            ClientOptions options,
            EventLoop baseLoop,
            RandomGenerator random,
            Supplier<UUID> unique,
            Function<String, ManagedChannel> connector) {
        this.options = options;
        this.random = random;
        this.connector = connector;
        Duration timeout = options.requestTimeout();
        loop = new RestartingLoop(baseLoop, new Restart());
        blocking = new BlockingCalls(loop, timeout);
        callbacks = loop.newWorker("muster-client-callbacks");
        disk = loop.newWorker("muster-client-disk");
        diskCache =
                options.diskCache().map(folder -> new DiskCache(folder, disk)).orElse(null);
        calls = new ApplicationCalls(loop, this::connections);
        reads = new GrpcReads(options, loop, blocking, calls, this::connections);
        registrations = new GrpcRegistrations(options, loop, blocking, this::session, random, callbacks);
        views = new GrpcViews(loop, blocking, timeout, this::watchStream);
        keyspaces = new GrpcKeyspaces(calls, blocking);
        openKeyspaces = new OpenKeyspaces(loop, blocking, this::session, this::connections, timeout);
        cluster = new GrpcClusterAdmin(calls, blocking, options.endpoints());
        access = new GrpcAccessAdmin(calls, blocking, cluster::members);
        events = new GrpcEventLog(
                loop, blocking, this::connections, calls, callbacks, options.namespace(), this::submitWrite);
        locks = new GrpcLocks(
                new LockContext(loop, this::connections, blocking, random, timeout), options.clientName(), unique);
        backups = new GrpcBackups(loop, blocking, this::nodePool, timeout);
        parts = newParts(loop.generation());
        // Safe outside the event loop, because no other thread uses the loop before the constructor returns.
        loop.add(this::resume);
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
                        loop,
                        options.token().stream()
                                .<ClientInterceptor>map(TokenInterceptor::new)
                                .toList()));
        client.loop.schedule(FailureClassPreloader.DELAY, FailureClassPreloader::initialize);
        certificates.ifPresent(files -> client.loop.submit(() -> client.checkRepeatedly(files)));
        return client;
    }

    /**
     * Checks the certificate periodically. A client with long-lived connections would otherwise not notice that it expires or was
     * renewed.
     */
    private void checkRepeatedly(NewestSslContext certificates) {
        loop.scheduleAcrossRestarts(CERTIFICATE_CHECK_INTERVAL, () -> {
            loop.execute(() -> nodePool().router().certificateChecked(certificates.check()));
            checkRepeatedly(certificates);
        });
    }

    /** Asks for crash detection. Call it before anything opens the session. */
    public GrpcClient withCrashDetection() {
        loop.submit(() -> session().enableCrashDetection());
        return this;
    }

    @Override
    public Optional<MusterException> problem() {
        return loop.problem().or(parts::problem);
    }

    // ---- restarts ---------------------------------------------------------------------------------------------------

    private ClientParts newParts(EventLoop generation) {
        ConnectionComponents connections = new ConnectionComponents(options, generation, random, connector);
        ClientParts created = new ClientParts(
                connections,
                new ClientSession(connections, options, reads::lookupAtAnyNode),
                new WatchStream(connections, options.clientName()));
        connections.home().addListener(openKeyspaces);
        connections.home().addListener(locks);
        return created;
    }

    private final class Restart implements RestartingLoop.Parts {
        @Override
        public void release() {
            nodePool().close();
        }

        @Override
        public void rebuild(EventLoop generation) {
            ClientParts next = newParts(generation);
            next.continueFrom(parts);
            parts = next;
        }
    }

    private void resume(MusterException cause) {
        if (isEnding && ++restartsWhileClosing > MAX_RESTARTS_WHILE_CLOSING) {
            release();
            return;
        }
        if (isEnding) {
            loop.execute(this::endSession);
        }
        if (session().exists()) {
            session().resume(cause);
        }
        if (diskCache != null) {
            diskCache.resume();
        }
    }

    private ConnectionComponents connections() {
        return parts.connections();
    }

    NodePool nodePool() {
        return connections().nodePool();
    }

    private ClientSession session() {
        return parts.session();
    }

    private WatchStream watchStream() {
        return parts.watchStream();
    }

    // ---- registrations --------------------------------------------------------------------------------------------

    @Override
    public void openSession() {
        checkOpen();
        loop.submit(() -> session().open());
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
        return registrations.announce(instance, IncarnationClaim.NONE);
    }

    @Override
    public Registration announce(ServiceInstance instance, String claim) {
        Objects.requireNonNull(instance, "instance");
        Objects.requireNonNull(claim, "claim");
        IncarnationClaim parsed = IncarnationClaim.parse(claim);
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
        return submitChange(MessageMapper.request(change, options.namespace()));
    }

    @Override
    public WriteResult writeAll(List<Change> changes) {
        return blocking.await(writeAllAsync(changes));
    }

    @Override
    public CompletableFuture<WriteResult> writeAllAsync(List<Change> changes) {
        Objects.requireNonNull(changes, "changes");
        return submitChange(MessageMapper.request(changes, options.namespace()));
    }

    private CompletableFuture<WriteResult> submitChange(Request.Builder request) {
        checkOpen();
        return write(() -> submitWrite(request), MessageMapper::writeResult);
    }

    /** Begins a write, and returns its result for the application. */
    private <T> CompletableFuture<WriteResult> write(
            Supplier<CompletableFuture<T>> start, Function<T, WriteResult> result) {
        return loop.call(PendingCalls.Kind.WRITE, () -> Futures.forCaller(loop, start.get(), result));
    }

    private CompletableFuture<Result> submitWrite(Request.Builder request) {
        checkOpen();
        long deadline = loop.nanoTime() + options.requestTimeout().toNanos();
        return session()
                .submit(PendingWrite.withDeadline(deadline, history -> request))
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
            return calls.write(
                    RegistryGrpc.getRegisterMethod(),
                    MessageMapper.register(register, namespace),
                    response -> MessageMapper.changeResult(response.getHeader(), response.getIncarnation()));
        } else if (change instanceof Change.Deregister deregister) {
            return calls.write(
                    RegistryGrpc.getDeregisterMethod(),
                    MessageMapper.deregister(deregister, namespace),
                    response -> MessageMapper.changeResult(response.getHeader(), 0));
        } else {
            UpdateRequest request = MessageMapper.update((Change.Update) change, namespace);
            return write(
                    () -> connections().calls().write(RegistryGrpc.getUpdateMethod(), request),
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
        BatchRequest request = MessageMapper.batch(changes, options.namespace());
        return write(
                () -> connections().calls().write(RegistryGrpc.getBatchMethod(), request), MessageMapper::batchResult);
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
        return reads.lookup(query, read -> session().read(read));
    }

    @Override
    public ServiceView view(String namespace, String service) {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
        checkOpen();
        return views.open(namespace.isEmpty() ? options.namespace() : namespace, service, diskCache, callbacks);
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
    public HealthAdmin health() {
        checkOpen();
        return new GrpcHealthAdmin(calls, blocking, options.endpoints());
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
        return new GrpcLockAdmin(calls, blocking);
    }

    @Override
    public Election elect(String name, Candidate candidate) {
        checkOpen();
        return locks.elect(name, candidate);
    }

    // ---- closing ----------------------------------------------------------------------------------------------------

    @Override
    public void close() {
        if (!closed) {
            blocking.awaitClosed(closeAsync());
            loop.awaitTermination(THREAD_END_TIMEOUT);
        }
    }

    /** Asynchronous form of {@link #close}. */
    public CompletableFuture<Void> closeAsync() {
        if (!closed) {
            loop.submit(this::beginClosing);
            closed = true;
        }
        return ended.copy();
    }

    private void beginClosing() {
        if (!isEnding) {
            Duration timeout = session().isOpen() || locks.leads()
                    ? options.requestTimeout()
                    : RoutingTimeouts.shorter(options.requestTimeout(), DISCONNECTED_CLOSE_TIMEOUT);
            closeDeadline = loop.nanoTime() + timeout.toNanos();
            isEnding = true;
            endSession();
        }
    }

    /**
     * Ends the session, returns the unused numbers of keyspaces, and releases the client's locks. Runs again if the event loop restarts
     * during closing.
     */
    private void endSession() {
        registrations.clientClosed();
        CompletableFuture<Void> returnedKeys = openKeyspaces.closeAsync();
        watchStream().writeFinalLists();
        CompletableFuture<Void> listsWritten = CompletableFuture.runAsync(() -> {}, disk);
        // Accept no more disk writes. One could outlive close(), when the application may already be deleting the
        // directory.
        disk.close();
        CompletableFuture<Void> sessionEnded =
                returnedKeys.thenCompose(nothing -> session().end());
        loop.whenDone(
                CompletableFuture.allOf(sessionEnded, listsWritten, locks.closeAsync()),
                (nothing, failure) -> ended.complete(null));
        loop.schedule(Duration.ofNanos(closeDeadline - loop.nanoTime()), () -> ended.complete(null));
        loop.whenDone(ended, (nothing, failure) -> loop.execute(this::release));
    }

    private void release() {
        try {
            ended.complete(null);
            events.close();
            parts.close();
            closeLoop(MAX_TERMINATION_POLLS);
        } catch (Throwable e) {
            // Close the loop instead of restarting it, because the restart would probably fail here again.
            loop.close();
            throw e;
        } finally {
            callbacks.close();
            disk.close();
        }
        LOG.debug("client {} is closed", options.clientName());
    }

    /**
     * Closes the event loop once the channels have terminated, or after {@code remainingPolls} further checks. The channels need the
     * running loop to terminate.
     */
    private void closeLoop(int remainingPolls) {
        if (remainingPolls == 0 || nodePool().isTerminated()) {
            loop.close();
        } else {
            loop.schedule(TERMINATION_POLL_INTERVAL, () -> closeLoop(remainingPolls - 1));
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("this client is closed (expected: calls before close())");
        }
    }
}
