// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A client of a Muster registry. It holds the connections, the session and the threads of one process.
 *
 * <pre>{@code
 * try (MusterClient muster = MusterClient.connect("127.0.0.1:7440", "127.0.0.1:7450", "127.0.0.1:7460");
 *         Registration registration =
 *                 muster.register(ServiceInstance.of("orders", "orders-1").endpoint("grpc", "10.0.0.5", 8080))) {
 *     ServiceView payments = muster.view("payments");
 *     List<ServiceInstance> serving = payments.instances();
 *     payments.onChange(snapshot -> System.out.println(snapshot.serving()));
 * }
 * }</pre>
 *
 * <p><b>Failures.</b> The client recovers by itself from the loss of any node, of the leader and of its own session: it
 * registers its instances again, resumes its views where they stopped, and resends unanswered writes, which are still
 * executed only once. Creating a client does not wait for the registry, so a program can start before it.
 *
 * <p><b>Exceptions.</b> A call that the registry refuses or does not answer in time throws {@link MusterException}. Its
 * {@link MusterException#fate() fate} says whether the request was executed; {@link MusterException.Fate#UNKNOWN} means
 * that it may have been. Asynchronous methods complete their future with the same exception. Every method rejects a
 * null argument with a {@link NullPointerException}. After {@link #close} every method returns or fails immediately;
 * most throw an {@link IllegalStateException}.
 *
 * <p><b>Threads.</b> Thread-safe. A method with the suffix {@code Async} never blocks. Its future is completed on the
 * client's I/O thread, so run a dependent action that blocks or takes long on an executor of your own
 * ({@code thenApplyAsync(f, executor)}). Blocking methods throw an {@link IllegalStateException} on the I/O thread. The
 * {@code close} methods are the exception: on that thread, and on an interrupted thread, they return immediately and
 * closing continues in the background. Listeners run one after the other on a separate thread and may block.
 */
public interface MusterClient extends AutoCloseable {
    /**
     * Creates a client with default settings. Does not wait for the registry.
     *
     * @param endpoints client ports of nodes, each {@code host:port}; see {@link Builder#endpoints}
     * @throws IllegalArgumentException if there is no endpoint, or one is not {@code host:port}
     */
    static MusterClient connect(String... endpoints) {
        return builder().endpoints(endpoints).connect();
    }

    /** Returns a builder, to change settings before the client is created. */
    static Builder builder() {
        return new Builder();
    }

    /**
     * Registers an instance and keeps it registered until the returned registration is closed. Blocks until the
     * registry has accepted the instance.
     *
     * <p>If this method throws, the client stops trying and deregisters the instance if the registry accepts it later.
     *
     * @return the accepted registration
     * @throws MusterException if the registry refuses the instance or does not accept it within the request timeout;
     *     with fate {@link MusterException.Fate#UNKNOWN} the instance may be listed for a short time
     * @throws IllegalStateException if this client already has an open registration of the instance
     * @throws IllegalArgumentException if the weight is 0
     */
    Registration register(ServiceInstance instance);

    /** Asynchronous form of {@link #register}. Cancelling the future withdraws the registration. */
    CompletableFuture<Registration> registerAsync(ServiceInstance instance);

    /**
     * Starts to register an instance and returns immediately, without waiting for the registry. Use this in a program
     * that may start before the registry. The client keeps trying until the registration is closed, refused or fenced;
     * {@link Registration#state} and {@link Registration#onState} show the progress.
     *
     * <p>If an operator deregisters the instance, the client registers it again at once. To take a running instance out
     * of service, set its status to draining.
     *
     * <p>While the only nodes that answer belong to another cluster, which the client does not accept as a successor,
     * the state is {@code REGISTERING}, and {@link Registration#problem} has the reason {@code WRONG_CLUSTER}. Views
     * keep their last lists.
     *
     * @throws IllegalStateException if this client already has an open registration of the instance
     * @throws IllegalArgumentException if the weight is 0
     */
    Registration announce(ServiceInstance instance);

    /**
     * Like {@link #announce(ServiceInstance)}, but continues a registration of an earlier process that stored its
     * {@link Registration#claim() claim}. The instance keeps its incarnation. If it is still listed, it stays listed
     * without interruption. The state becomes {@link Registration.State#FENCED} if another process has registered the
     * instance since.
     *
     * @param claim the stored claim; an empty claim, or one from another cluster or epoch, has no effect
     * @throws IllegalArgumentException if the claim was not returned by {@link Registration#claim}
     */
    Registration announce(ServiceInstance instance, String claim);

    /**
     * Opens the session in the background, which otherwise happens with the first registration or write. Returns
     * immediately. A program that calls this at the beginning of a long start is registered sooner at its end.
     */
    default void openSession() {}

    /**
     * Returns why this client has lost the registry: no node is reachable, or the registry refuses the client because its token or
     * certificate has expired or was revoked, or the client is restarting its event loop after an {@link Error}. An overdue renewal of
     * the session or confirmation of the views is detected from the clock, so it is reported even while the client's I/O thread is
     * blocked. Empty while the streams for registrations and views work, and if the client has no such streams. Meant for health checks;
     * never blocks. {@link Registration#problem} and {@link ServiceView#problem} report the problem of one registration or view.
     */
    default Optional<MusterException> problem() {
        return Optional.empty();
    }

    /**
     * Returns the serving instances of a service. The result shows every write that was acknowledged before this call
     * (linearizable).
     *
     * @throws MusterException if no node answers within the request timeout, or the registry refuses the query
     */
    default LookupResult lookup(String service) {
        return lookup(LookupQuery.of(service));
    }

    /**
     * Returns the serving instances of a service, read with the given consistency.
     *
     * @throws MusterException if no node can answer with this consistency within the request timeout, or the registry
     *     refuses the query
     */
    default LookupResult lookup(String service, Consistency consistency) {
        return lookup(LookupQuery.of(service).consistency(consistency));
    }

    /**
     * Returns the instances that match a query.
     *
     * <p>If a node does not answer within a part of the timeout, the client retries at the next node. An empty result
     * can mean a misspelt service name: {@link LookupResult#known} is false if the service has no instance at all, in
     * any status. Instances and lists are records, so JSON libraries can serialize them directly.
     *
     * @throws MusterException if no node can answer within the request timeout, or the registry refuses the query
     */
    LookupResult lookup(LookupQuery query);

    /** Asynchronous form of {@link #lookup(LookupQuery)}. */
    CompletableFuture<LookupResult> lookupAsync(LookupQuery query);

    /**
     * Explains why the lookup of a query returns each instance or omits it. Former instances are known as long as the nodes
     * retain their events.
     *
     * @throws MusterException as {@link #lookup(LookupQuery)}
     */
    Explanations explain(LookupQuery query);

    /** Returns a view of a service in the client's default namespace; see {@link #view(String, String)}. */
    default ServiceView view(String service) {
        return view("", service);
    }

    /**
     * Returns a live copy of the instance list of a service. Returns immediately; the first list arrives in the
     * background. Close the view when it is no longer needed.
     *
     * @param namespace the namespace of the service; empty for the client's default namespace
     */
    ServiceView view(String namespace, String service);

    /** Returns all services of all namespaces; see {@link #services(String, Consistency)}. */
    default Stream<ServiceSummary> services() {
        return services("", Consistency.LINEARIZABLE);
    }

    /**
     * Returns services, ordered by namespace and name. The stream fetches one page at a time while it is consumed, and
     * throws a {@link MusterException} if a page cannot be read. Each page has the given consistency, but the pages may
     * show different revisions.
     *
     * @param namespace the namespace to list; empty for all
     */
    Stream<ServiceSummary> services(String namespace, Consistency consistency);

    /**
     * Returns the services that existed at a moment in the past, ordered by namespace and name. All pages show the same
     * revision. The stream fetches one page at a time while it is consumed, and throws a {@link MusterException} if a
     * page cannot be read: with {@link MusterException.Reason#NOT_RETAINED} if the registry no longer has the events of
     * that moment. The message then contains the oldest available moment.
     *
     * @param namespace the namespace to list; empty for all
     * @param consistency how current the event log must be from which the list is computed
     * @param moment the revision or time to list
     */
    Stream<ServiceSummary> services(String namespace, Consistency consistency, Moment moment);

    /**
     * Returns the services that match a query, as {@link #services(String, Consistency)} and {@link #services(String, Consistency, Moment)}
     * do.
     */
    default Stream<ServiceSummary> services(ServiceQuery query) {
        if (!query.selector().isEmpty()) {
            throw new UnsupportedOperationException("this implementation of MusterClient has no selectors");
        }
        return query.moment()
                .map(moment -> services(query.namespace(), query.consistency(), moment))
                .orElseGet(() -> services(query.namespace(), query.consistency()));
    }

    /**
     * Executes one change in this client's session: exactly once, in the order of the calls.
     *
     * <p>An instance that this method registers lives as long as the session. The client does not register it again
     * after the session is lost; use {@link #register} for that.
     *
     * @throws MusterException if the registry refuses the change or does not answer within the request timeout; the
     *     {@link MusterException#fate() fate} says whether the change was executed
     */
    WriteResult write(Change change);

    /**
     * Asynchronous form of {@link #write(Change)}. Thousands of writes may be in progress at the same time; the client
     * sends them in batches.
     */
    CompletableFuture<WriteResult> writeAsync(Change change);

    /**
     * Executes 1 to 128 changes of at most 64 KiB atomically, under one revision: either all or none. Each change must concern a
     * different instance. Otherwise like {@link #write(Change)}.
     */
    WriteResult writeAll(List<Change> changes);

    /** Asynchronous form of {@link #writeAll(List)}. */
    CompletableFuture<WriteResult> writeAllAsync(List<Change> changes);

    /**
     * Executes one change outside the session. Use this for administration and for instances that must outlive this
     * process: an instance registered this way has no lease and stays listed until it is deregistered.
     *
     * <p>The client retries with an idempotency key until the request timeout, so the change survives a failover and is
     * executed at most once.
     *
     * <p>Like a write in the session, the write moves from a silent node to another one after about a second, and follows a new leader at
     * once. It still ends with {@code UNKNOWN_OUTCOME} if an attempt got no response, and one of these applies:
     *
     * <ul>
     *   <li>No retry reaches a leader within the timeout, or a retry is refused for a reason that may be new, such as a
     *       revoked token.
     *   <li>The registry may have forgotten the idempotency key. It keeps the last 10,000 keys that client libraries have generated, for
     *       all clients together, or fewer with a small memory quota.
     *   <li>The cluster was restored from a backup between two attempts, or the retry has another principal than the
     *       executed attempt.
     *   <li>The write has no idempotency key, because no node answered a status request in the first half of the timeout. The client asks
     *       for the status before the first direct write, and after 10 s without a successful one.
     * </ul>
     *
     * @throws MusterException if the registry refuses the change or does not answer; if no retry learns the outcome, the
     *     fate is {@link MusterException.Fate#UNKNOWN} and the change may be executed, now or later
     */
    WriteResult writeDirect(Change change);

    /** Asynchronous form of {@link #writeDirect(Change)}. */
    CompletableFuture<WriteResult> writeDirectAsync(Change change);

    /**
     * Executes 1 to 128 changes of at most 64 KiB outside the session, under one revision: either all or none. Each change must
     * concern a different instance. Otherwise like {@link #writeDirect(Change)}.
     */
    WriteResult writeAllDirect(List<Change> changes);

    /** Asynchronous form of {@link #writeAllDirect(List)}. */
    CompletableFuture<WriteResult> writeAllDirectAsync(List<Change> changes);

    /**
     * Returns a keyspace, a sequence of numbers that are unique across all processes. Returns immediately, and returns
     * the same object for the same name until that is closed. The keyspace must exist: create it once with
     * {@link Keyspaces#create}. If it has a rate, the client keeps a reserve of ten minutes.
     */
    Keyspace keyspace(String name);

    /**
     * Like {@link #keyspace(String)}, but the client holds a reserve of numbers for this duration, whether or not the keyspace has a
     * rate. Calls with the same name and duration share one reserve.
     *
     * @param reserve how long the numbers in this process should last at the measured use, up to 24 hours; with zero,
     *     each number needs a request, and only failed requests leave gaps
     */
    Keyspace keyspace(String name, Duration reserve);

    /** Returns the sorted names of the keyspaces that this client has returned and that are still open. */
    default List<String> keyspacesInUse() {
        return List.of();
    }

    /** Returns the administration of keyspaces: create, list and audit them. */
    Keyspaces keyspaces();

    /**
     * Acquires a lock; see {@link #lock(LockRequest)}.
     *
     * @param name the name of the lock
     * @param maxWait how long to wait while another process holds the lock; zero to try once. After that time, the
     *     exception names the holder
     */
    default MusterLock lock(String name, Duration maxWait) {
        return lock(LockRequest.of(name).maxWait(maxWait));
    }

    /**
     * Acquires a lock, which only one process can hold at a time. Two calls in the same process compete like two processes.
     * Waiters get it in the order of their arrival. Locks ignore the namespace of the client: the caller needs the permission
     * REGISTER for the name in the namespace {@code locks}.
     *
     * <p>Read {@link MusterLock} before you protect anything with a lock. A call that throws holds nothing. If the lock arrives
     * together with an interrupt, the call returns it, and the thread stays interrupted.
     *
     * <p>If the registry does not answer, the reason of the exception is {@code UNAVAILABLE}. An invalid name or a
     * missing permission fails the call at once.
     *
     * @throws MusterException if another process still holds the lock after the wait ({@link MusterException.Reason#CONFLICT}), if
     *     the registry refuses the request, or if no node can answer within the request timeout and up to 3 s after the wait
     */
    MusterLock lock(LockRequest request);

    /** Asynchronous form of {@link #lock(LockRequest)}. Cancelling the future aborts the attempt. */
    CompletableFuture<MusterLock> lockAsync(LockRequest request);

    /**
     * Returns the locks that are held, ordered by name. The stream reads them while it is consumed, and throws a
     * {@link MusterException} if one cannot be read. {@link LockAdmin#list} tells more.
     */
    Stream<LockHolder> locks();

    /**
     * Returns the overview of services, hosts and their losses.
     *
     * <p>A retried acknowledgement of losses counts an instance that has returned meanwhile as skipped.
     */
    FleetAdmin fleet();

    /** Returns the open problems and the units of all keepers. */
    HealthAdmin health();

    /** Returns the administration of maintenance, which takes hosts, services and instances out of service. */
    MaintenanceAdmin maintenance();

    /** Returns the administration of locks: list them, and take them away. */
    LockAdmin lockAdmin();

    /**
     * Takes part in the election of one leader among all processes that call this method with the same name. Returns immediately;
     * the candidate is told when it is elected, and when it does not lead any more. The same limits apply as to a
     * {@link MusterLock lock}.
     *
     * @throws IllegalArgumentException if the name does not follow the rules for names of services
     */
    Election elect(String name, Candidate candidate);

    /** Returns the event log: everything that happened in the registry, and new events as they happen. */
    EventLog events();

    /**
     * Returns the administration of the cluster: the state of its nodes, and operator commands.
     *
     * <p>Changes of members, {@code finishUpgrade} and a leadership transfer to a named node are idempotent, so the client retries them
     * without an idempotency key. A snapshot and a transfer to any node are not retried.
     */
    ClusterAdmin cluster();

    /** Returns the administration of roles, principals and credentials. */
    AccessAdmin access();

    /** Returns the interface for backups of the whole registry. */
    Backups backups();

    /**
     * Closes the client. Returns unused numbers of its keyspaces, ends the session, which deregisters everything that
     * was registered in it, releases its locks unless they are kept, closes the views and stops all threads. If this
     * process leads an election, {@link Candidate#onLost} runs before that lock is released.
     *
     * <p>Waits at most for the request timeout, and only 1 s if the client has no open session and leads no election.
     * Anything that the registry has not received by then ends when its lease expires. It then waits for up to 1 s until the
     * threads have ended, which only a running listener or name lookup delays. One idle thread of Netty ends a second later. Calling this method again has no
     * effect.
     */
    @Override
    void close();

    /** Collects the settings of a client. Not thread-safe. */
    final class Builder {
        private final List<String> endpoints = new ArrayList<>();
        private String clientName = ClientOptions.DEFAULT_CLIENT_NAME;
        private String namespace = ClientOptions.DEFAULT_NAMESPACE;
        private Optional<Duration> sessionTtl = Optional.empty();
        private Optional<Boolean> crashDetection = Optional.empty();
        private Duration requestTimeout = ClientOptions.DEFAULT_REQUEST_TIMEOUT;

        private Optional<Path> diskCache = Optional.empty();
        private boolean discovery = true;
        private Optional<Supplier<String>> token = Optional.empty();
        private Optional<TlsFiles> tls = Optional.empty();

        private Builder() {}

        /**
         * Adds client ports of nodes. One reachable node is enough: the client learns the other members from it, see
         * {@link #discovery}.
         *
         * <p>A host name may resolve to the addresses of several nodes. The client resolves it again for each new
         * connection; the JVM caches the result for {@code networkaddress.cache.ttl}, 30 s by default.
         *
         * @param additional endpoints, each {@code host:port}, with an IPv6 address in brackets
         */
        public Builder endpoints(String... additional) {
            for (String endpoint : additional) {
                endpoints.add(Objects.requireNonNull(endpoint, "endpoint"));
            }
            return this;
        }

        /**
         * Takes the nodes and the credentials from the environment variables, which {@code muster deploy} sets. No other method reads
         * them. A variable that is set replaces what earlier calls have set, so those calls can supply defaults for development. Tokens
         * need {@link #token}.
         *
         * <ul>
         *   <li>{@code MUSTER_ENDPOINTS}: the {@link #endpoints}, separated by commas
         *   <li>{@code MUSTER_CACERT}, {@code MUSTER_CERT} and {@code MUSTER_KEY}: the files for {@link #tls}
         *   <li>{@code MUSTER_NAMESPACE}: the {@link #namespace}
         *   <li>{@code MUSTER_UNIT_CACHE}, which a keeper sets: the {@link #diskCache}, unless one is already set
         * </ul>
         *
         * @throws IllegalArgumentException if a certificate lacks its key or the authorities
         */
        public Builder environment() {
            return environment(System.getenv());
        }

        Builder environment(Map<String, String> variables) {
            UnaryOperator<String> value =
                    name -> variables.getOrDefault(name, "").strip();
            if (!value.apply("MUSTER_ENDPOINTS").isEmpty()) {
                endpoints.clear();
                endpoints(value.apply("MUSTER_ENDPOINTS").split("[,\\s]+", 0));
            }
            try {
                TlsFiles.parse(value.apply("MUSTER_CACERT"), value.apply("MUSTER_CERT"), value.apply("MUSTER_KEY"))
                        .ifPresent(this::tls);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("MUSTER_CACERT, MUSTER_CERT, MUSTER_KEY: " + e.getMessage(), e);
            }
            if (!value.apply("MUSTER_NAMESPACE").isEmpty()) {
                namespace(value.apply("MUSTER_NAMESPACE"));
            }
            if (diskCache.isEmpty() && !value.apply("MUSTER_UNIT_CACHE").isEmpty()) {
                diskCache(Path.of(value.apply("MUSTER_UNIT_CACHE")));
            }
            return this;
        }

        /**
         * Sets the name of the program, which the registry shows to operators. Up to 128 characters, {@code java} by
         * default.
         */
        public Builder clientName(String name) {
            clientName = Objects.requireNonNull(name, "clientName");
            return this;
        }

        /** Sets the default namespace, which applies wherever a call names none. {@code default} by default. */
        public Builder namespace(String name) {
            namespace = Objects.requireNonNull(name, "namespace");
            return this;
        }

        /**
         * Sets how long the registry keeps the session, and everything registered in it, after the last keep-alive of
         * this process. 1 s to 1 h, 10 s by default. With a ttl from this method, {@link #crashDetection} is off by default.
         */
        public Builder sessionTtl(Duration ttl) {
            sessionTtl = Optional.of(Objects.requireNonNull(ttl, "sessionTtl"));
            return this;
        }

        /**
         * Sets whether callers stop getting the instances of this client within a second after its process has crashed, instead of after the
         * ttl. On by default, unless {@link #sessionTtl} is set.
         *
         * <p>The registry treats a closed connection as a crash if the client does not reconnect within a short grace period. The
         * instances are then {@link InstanceStatus#DOWN} until the client reconnects. Locks and numbers are not affected. Switch it off
         * if the instances are other processes, which outlive this one.
         */
        public Builder crashDetection(boolean enabled) {
            crashDetection = Optional.of(enabled);
            return this;
        }

        /** Sets how long a call waits for its answer, including all retries. 10 ms to 1 h, 10 s by default. */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = Objects.requireNonNull(timeout, "requestTimeout");
            return this;
        }

        /**
         * Stores the last known list of each view in a directory, so that a process that starts while no node answers still finds
         * instances. Off by default.
         *
         * <p>A view uses the stored list after every node has failed once, or after 3 s without a list from a node.
         * {@link ServiceView#isFromDisk} marks such a list and {@link ServiceView#age} returns its age. The first list
         * from a node that is not older replaces it. Damaged files are ignored.
         *
         * <p>The client creates the directory if it is missing, accessible to the current user only. Several processes of one user
         * may share it. Disk errors affect only this feature.
         */
        public Builder diskCache(Path folder) {
            diskCache = Optional.of(Objects.requireNonNull(folder, "diskCache"));
            return this;
        }

        /**
         * Sets whether the client also uses members of the cluster that are not among its endpoints, if it can reach
         * them at their advertised addresses. On by default. Switch it off for a client that must contact only the
         * given endpoints.
         */
        public Builder discovery(boolean enabled) {
            discovery = enabled;
            return this;
        }

        /** Sets the token that identifies this client, see {@link AccessAdmin#createToken}. None by default. */
        public Builder token(String value) {
            Objects.requireNonNull(value, "token");
            return token(() -> value);
        }

        /**
         * Sets a supplier of the token, so that the token can change while the client runs. The client calls it for each call
         * and each stream, on any thread. It must not block. If it throws, that call fails, and a stream is opened again.
         */
        public Builder token(Supplier<String> supplier) {
            token = Optional.of(Objects.requireNonNull(supplier, "token"));
            return this;
        }

        /**
         * Encrypts all connections. Plaintext by default.
         *
         * <p>The client connects only to servers with a certificate of a trusted authority. The certificate has to
         * identify a node, as those of {@code muster tls} do, or to contain the host name of the endpoint. When the files
         * change, new connections use the new content.
         *
         * @param files the trusted authorities, and the certificate of this client if the nodes require one
         */
        public Builder tls(TlsFiles files) {
            tls = Optional.of(Objects.requireNonNull(files, "files"));
            return this;
        }

        /**
         * Creates the client. It connects on the first call that needs the registry.
         *
         * @throws IllegalArgumentException if a setting is invalid, or a TLS file cannot be used
         */
        public MusterClient connect() {
            ClientOptions options = options();
            ClientProvider provider = ClientProvider.load();
            return crashDetection.orElse(sessionTtl.isEmpty())
                    ? provider.connectWithCrashDetection(options)
                    : provider.connect(options);
        }

        ClientOptions options() {
            return new ClientOptions(
                    endpoints,
                    clientName,
                    namespace,
                    sessionTtl.orElse(ClientOptions.DEFAULT_SESSION_TTL),
                    requestTimeout,
                    diskCache,
                    discovery,
                    token,
                    tls);
        }
    }
}
