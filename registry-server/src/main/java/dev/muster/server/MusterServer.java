// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.config.HostPort;
import dev.muster.config.node.ConfiguredMember;
import dev.muster.core.RegistryState;
import dev.muster.server.check.CheckCensus;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.founding.BootstrapSetting;
import dev.muster.server.founding.Founding;
import dev.muster.server.founding.RemovalDetector;
import dev.muster.server.health.HealthMonitor;
import dev.muster.server.health.LivenessAndReadiness;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.health.NodeReports;
import dev.muster.server.health.PeerListCheck;
import dev.muster.server.health.RejoinCheck;
import dev.muster.server.history.EventHistory;
import dev.muster.server.history.Retention;
import dev.muster.server.http.HttpPorts;
import dev.muster.server.memory.MemoryMonitor;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.raft.RaftReplica;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.replica.CatchUpTracker;
import dev.muster.server.replica.Peer;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.RpcConfig;
import dev.muster.server.rpc.RpcServer;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.standby.StandbyCheck;
import dev.muster.server.standby.StandbySite;
import dev.muster.server.standby.TakeoverRecord;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.DiskSpace;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.OperatorToken;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.Fatal;
import dev.muster.server.task.MessageThrottle;
import dev.muster.server.task.ThreadEventLoop;
import dev.muster.server.tls.NodeTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A registry node. This class is the composition root: it creates the components, starts them in the order of their
 * dependencies and stops them in reverse order. {@link #start}, {@link #close} and {@link #abort} must not run
 * concurrently.
 */
public final class MusterServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MusterServer.class);
    private static final Duration CENSUS_INTERVAL = Duration.ofSeconds(5);

    private static final Duration FAILOVER_PREPARATION_INTERVAL = Duration.ofSeconds(10);
    private static final Duration MEMBERSHIP_CHECK_INTERVAL = Duration.ofSeconds(2);

    /** How long a stopping leader waits for the reason of the leadership transfer to reach the event log. */
    private static final Duration LAST_REPORT_TIMEOUT = Duration.ofSeconds(1);

    private final ServerConfig config;
    private final Fatal fatal;
    private final DataFolder folder;
    private final RandomGenerator random;
    private final MessageThrottle taskFailures = new MessageThrottle(System::nanoTime);
    private final NodeTls tls;
    private final PeerCalls calls;
    private final EventLoop loop = new ThreadEventLoop("reports", this::taskFailed);
    private final NodeReports reports;
    private final NodeHealth health = new NodeHealth();
    private final CatchUpTracker catchUp = new CatchUpTracker();
    private final NodeMetrics metrics = new NodeMetrics(Version.CURRENT);
    private final RpcServer rpc;
    private final Founding founding;
    private final TakeoverRecord succession;
    private final PeerRequestHandler peerRequests;
    private final Bridges bridges;
    private final HttpPorts http;
    private final MemoryMonitor memory;
    private final List<String> warnings = new ArrayList<>();
    private volatile List<String> checkWarnings = List.of();
    private volatile @Nullable RaftReplica replica;
    private volatile @Nullable RegistryServices services;
    private volatile @Nullable HealthMonitor healthMonitor;

    private MusterServer(ServerConfig config, Fatal fatal) {
        this.config = config;
        this.fatal = fatal;
        this.random = new SecureRandom();
        this.tls = NodeTls.of(config.tls());
        metrics.followCertificates(tls::certificateExpiry);
        this.calls = new PeerCalls(tls);
        this.folder = DataFolder.open(config.data(), config.node(), config.cluster(), random);
        this.reports = new NodeReports(config.node(), calls, loop);
        tls.reportExpiredClientsTo(reports::add);
        if (!folder.quarantineReport().isEmpty()) {
            reports.add(folder.quarantineReport());
        }
        this.founding = new Founding(
                folder,
                configuredPeers(),
                calls,
                new BootstrapSetting(config.bootstrap(), health::setWaiting),
                LOG::info);
        this.succession = new TakeoverRecord(folder, calls);
        this.peerRequests = new PeerRequestHandler(folder, founding, succession);
        this.rpc = openClientPort();
        rpc.services().acceptLocalOperator(OperatorToken.create(folder.operatorTokenFile(), random));
        LoopbackAddressCheck.problem(
                        config.listen(),
                        rpc.address(),
                        config.peers().stream().map(ConfiguredMember::client).toList(),
                        InetAddress::getByName)
                .ifPresent(this::warn);
        LOG.info(
                "the client port is open at {}",
                new HostPort(rpc.address().getAddress().getHostAddress(), rpc.port()));
        LivenessAndReadiness probes = new LivenessAndReadiness(health, () -> Optional.ofNullable(replica));
        BridgeCallerFactory clients = new BridgeCallerFactory(rpc, catchUp);
        this.bridges = Bridges.open(config, rpc, clients);
        warnings.addAll(bridges.warnings());
        this.http = HttpPorts.open(config, tls, rpc, calls, metrics.page(), probes, bridges.http(), clients);
        warnings.addAll(http.warnings());
        this.memory = MemoryMonitor.start(rpc.services().budget(), reports::add, this::taskFailed);
        metrics.memory().follow(memory.breaker());
    }

    private List<String> warnings(StandbyCheck standby) {
        return Stream.of(warnings.stream(), standby.warnings().stream(), checkWarnings.stream())
                .flatMap(each -> each)
                .toList();
    }

    private void warn(String warning) {
        LOG.warn(warning);
        warnings.add(warning);
    }

    private RpcServer openClientPort() {
        try {
            return RpcServer.open(
                    RpcConfig.at(new InetSocketAddress(
                                    config.listen().host(), config.listen().port()))
                            .withTls(tls)
                            .withAnonymousXds(config.bridges().xdsAnonymous())
                            .withRequestsPerSecond(config.requestsPerSecond()),
                    new LocalNode(
                            new NodeInfo(
                                    config.node(),
                                    folder.identity().storageId(),
                                    RaftGroupConfig.GROUP,
                                    Version.CURRENT,
                                    config.temporary()),
                            health,
                            peerRequests),
                    metrics,
                    this::taskFailed);
        } catch (RuntimeException e) {
            loop.close();
            folder.close();
            throw e;
        }
    }

    /**
     * Starts a node. Blocks until the disk has enough free space and until the node is a member of its cluster.
     *
     * @param fatal called when the running node cannot continue; has to end the process
     * @throws StorageException if the data folder cannot be used, or if a peer belongs to another cluster
     * @throws java.io.UncheckedIOException if the node cannot listen on a port
     */
    public static MusterServer start(ServerConfig config, Fatal fatal) throws InterruptedException {
        return start(config, DiskSpace.of(config.data(), config.diskReserve()), fatal);
    }

    static MusterServer start(ServerConfig config, DiskSpace space, Fatal fatal) throws InterruptedException {
        DiskSpaceWait.await(config, space);
        MusterServer server = new MusterServer(config, fatal);
        try {
            server.joinCluster(space);
            return server;
        } catch (InterruptedException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private void joinCluster(DiskSpace space) throws InterruptedException {
        Identity identity = founding.decide();
        StandbyCheck standby =
                new StandbyCheck(folder, configuredPeers(), standbySite(identity), succession, loop, LOG::warn);
        refuseIfReplaced(standby);
        RaftReplica started = startReplica(founding.self(), identity);
        replica = started;
        standby.repeat(started, this::stopServing, this::endReplaced);
        peerRequests.serve(started);
        bridges.follow(started);
        awaitEpoch(identity.clusterId(), started);
        RegistryServices running = RegistryServices.start(
                started,
                rpc.services(),
                calls,
                eventHistoryOptions(),
                config.crashGrace(),
                Optional.of(folder.restartsFile()));
        services = running;
        // Not set earlier, because a node that reports readiness has to accept calls.
        health.setMember(identity.phase() == Identity.Phase.MEMBER);
        catchUp.follow(started, () -> health.notReady(started).isEmpty(), loop);
        founding.join(started::isVoter);
        health.setMember(true);
        monitorMembership(folder.identity(), started);
        healthMonitor = HealthMonitor.start(
                new HealthMonitor.Dependencies(
                        config,
                        folder,
                        started,
                        health,
                        metrics,
                        calls,
                        reports,
                        fatal,
                        memory,
                        running::clientPortProblem,
                        () -> warnings(standby),
                        () -> tls.expiryWarning(Instant.now())),
                space,
                founding.self().clientAddress(),
                this::taskFailed);
        watchChecks(started);
        loop.every(FAILOVER_PREPARATION_INTERVAL, () -> running.prepareFailover(started));
        reports.serve(started);
        reports.add("started version " + Version.CURRENT + " with storage id " + identity.storageId() + " after "
                + (folder.cleanlyClosed() ? "an orderly stop" : "a first start or a crash"));
        started.repairs().forEach(reports::add);
        started.reportFaultsTo(reports::add);
    }

    /** Periodically updates the warnings about health checks. Only the leader warns, so that the cluster status has each warning once. */
    private void watchChecks(RaftReplica started) {
        CheckCensus census = new CheckCensus(started::state);
        loop.every(CENSUS_INTERVAL, () -> checkWarnings = started.leadership().leads() ? census.warnings() : List.of());
    }

    private static void refuseIfReplaced(StandbyCheck standby) throws InterruptedException {
        try {
            standby.beforeStart().get().ifPresent(reason -> {
                throw new StorageException(Kind.UNUSABLE, reason);
            });
        } catch (ExecutionException e) {
            throw new IllegalStateException("the standby site was not asked", e);
        }
    }

    private void endReplaced(String message) {
        fatal.end(Fatal.Cause.REPLACED, message, new IllegalStateException(message));
    }

    private RaftReplica startReplica(Peer self, Identity identity) throws InterruptedException {
        try {
            return RaftReplica.start(
                    folder,
                    new RaftGroupConfig(
                            identity.clusterId(),
                            self,
                            config.listenRaft().toString(),
                            Founding.founders(identity),
                            configuredPeers(),
                            GenesisSettings.of(
                                    config, identity.clusterId(), random.nextLong(), Founding.featureLevel(identity))),
                    raftOptions(),
                    metrics.raft(),
                    fatal);
        } catch (StorageException e) {
            if (e.kind() == Kind.VOTES_LOST
                    && new RejoinCheck(identity, configuredPeers(), calls::status).othersServe()) {
                throw quarantine(e);
            }
            throw e;
        }
    }

    /**
     * Marks the data folder as unusable, so that the next start joins the cluster with an empty folder. This is safe:
     * the other members form a majority and have every committed entry.
     */
    private StorageException quarantine(StorageException cause) {
        String reason = String.valueOf(cause.getMessage());
        folder.quarantine(reason);
        String next =
                "; the other members serve without this node; after a restart it joins them with an empty data folder";
        return new StorageException(Kind.SET_ASIDE, reason + next, cause);
    }

    /** Blocks after a restore until the new epoch has begun: before that, no client may read the restored state. */
    private static void awaitEpoch(String clusterId, RaftReplica started) throws InterruptedException {
        RegistryState state = started.state();
        if (state.clusterId().isEmpty() || state.clusterId().equals(clusterId)) {
            return;
        }
        LOG.info("restored revision {} of cluster {}; waiting for the new epoch", state.revision(), state.clusterId());
        try {
            started.awaitRevision(1).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the epoch did not begin", e);
        }
    }

    private EventHistory.Options eventHistoryOptions() {
        ServerConfig.Events keep = config.events();
        return new EventHistory.Options(
                Optional.of(folder.eventFolder()),
                new Retention(keep.age(), keep.count(), keep.bytes()),
                calls,
                reports::add);
    }

    private void monitorMembership(Identity identity, RaftReplica started) {
        RemovalDetector removal = new RemovalDetector(
                identity,
                configuredPeers(),
                calls,
                started::members,
                reason -> endReplaced(reason + "; " + folder.readmissionInstructions()));
        PeerListCheck peerList = new PeerListCheck(configuredPeers(), LOG::warn);
        loop.every(MEMBERSHIP_CHECK_INTERVAL, () -> {
            if (started.leadership().leader().isEmpty()) {
                removal.check();
            } else {
                peerList.check(started.members());
            }
        });
    }

    private List<Peer> configuredPeers() {
        return config.peers().stream()
                .map(member -> new Peer(
                        member.name(),
                        "",
                        member.raft().toString(),
                        member.client().toString()))
                .toList();
    }

    private StandbySite standbySite(Identity identity) {
        return new StandbySite(
                identity,
                config.standby().stream().map(HostPort::toString).toList(),
                calls::identifyWithLongTimeout,
                calls::statusUnlessSilent);
    }

    private RaftOptions raftOptions() {
        return new RaftOptions(
                config.electionTimeout(),
                config.electionTimeoutMax(),
                config.snapshots().entries(),
                config.snapshots().bytes(),
                config.snapshots().interval(),
                config.log().keepBytes(),
                config.log().segmentBytes(),
                tls.raftPort());
    }

    private void taskFailed(String task, Throwable cause) {
        if (cause instanceof Error) {
            fatal.end(Fatal.Cause.DEFECT, "background task " + task + " failed: " + cause, cause);
        } else if (taskFailures.isDue(task + cause)) {
            LOG.error("background task {} failed and continues", task, cause);
            reports.add("background task " + task + " failed and was restarted: " + cause);
        }
    }

    /** Whether each HTTP port of the configuration could be opened. */
    boolean hasItsHttpPorts() {
        return http.warnings().isEmpty();
    }

    /**
     * Starts the first election of a new cluster now instead of after the election timeout. Does nothing if there has been
     * an election. For tests with a long timeout.
     */
    public void startFirstElection() {
        RaftReplica current = replica;
        if (current != null) {
            current.startFirstElection();
        }
    }

    /**
     * Ends the node as a crash does, for tests that run it in their own process: its connections break, it does not transfer
     * leadership, and it does not record a clean shutdown.
     */
    public void abort() {
        stopChecks();
        http.close();
        rpc.dropConnections();
        RaftReplica current = replica;
        if (current != null) {
            current.abort();
        }
        closeComponents();
    }

    @Override
    public void close() {
        RaftReplica current = replica;
        if (current != null && current.tryTransferLeadership()) {
            reports.flush(LAST_REPORT_TIMEOUT);
        }
        stopChecks();
        closeComponents();
    }

    private void stopChecks() {
        loop.close();
        memory.close();
        HealthMonitor monitor = healthMonitor;
        if (monitor != null) {
            monitor.close();
        }
    }

    private void stopServing() {
        http.close();
        bridges.close();
        rpc.stopAccepting();
    }

    private void closeComponents() {
        stopServing();
        RegistryServices running = services;
        if (running != null) {
            running.close();
        }
        calls.close();
        rpc.close();
        RaftReplica current = replica;
        if (current != null) {
            current.close();
        }
        folder.close();
    }
}
