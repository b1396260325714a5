// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.server.leadership.LeadershipController;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.memory.HeapShortage;
import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.background.BoundedClose;
import dev.muster.server.raft.background.CheckTimer;
import dev.muster.server.raft.background.ReplicaReports;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.election.Candidacy;
import dev.muster.server.raft.election.ElectionTurns;
import dev.muster.server.raft.election.FloorVoters;
import dev.muster.server.raft.election.LeaderLivenessProbe;
import dev.muster.server.raft.election.PeerObservationExchange;
import dev.muster.server.raft.election.SilentLeaderDetector;
import dev.muster.server.raft.election.VoteTally;
import dev.muster.server.raft.gossip.MemberGossip;
import dev.muster.server.raft.leader.CongestedLeader;
import dev.muster.server.raft.leader.GroupAdmin;
import dev.muster.server.raft.leader.LeaderChecks;
import dev.muster.server.raft.leader.LeadershipTracker;
import dev.muster.server.raft.leader.MemberReplies;
import dev.muster.server.raft.leader.RatisLeader;
import dev.muster.server.raft.leader.ReplicaWatchdog;
import dev.muster.server.raft.log.DamagedEntryPolicy;
import dev.muster.server.raft.log.EntryVerifier;
import dev.muster.server.raft.log.GroupCommit;
import dev.muster.server.raft.log.LogSyncTimes;
import dev.muster.server.raft.log.LogWriter;
import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.rpc.FollowerReadiness;
import dev.muster.server.raft.rpc.LogDivergence;
import dev.muster.server.raft.rpc.PeerRpc;
import dev.muster.server.raft.rpc.PeerRpcType;
import dev.muster.server.raft.rpc.RatisProperties;
import dev.muster.server.raft.snapshot.SnapshotReceiver;
import dev.muster.server.raft.snapshot.SnapshotThrottle;
import dev.muster.server.raft.snapshot.SnapshotTrigger;
import dev.muster.server.raft.state.RegistryStateMachine;
import dev.muster.server.raft.state.SnapshotScheduler;
import dev.muster.server.raft.state.StateWaiters;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.timeout.HeartbeatTimes;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the components of a {@link RaftReplica}, connects them, starts them and stops them. Ratis needs some of them before its server
 * exists, and others need that server, so the first ones reach the later ones through suppliers. Thread-safe.
 */
final class ReplicaComponents {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaComponents.class);

    private static final long GROUP_CHECK_INTERVAL_MILLIS = 1000;
    private static final long STORAGE_INTERVAL_MILLIS = 1000;
    private static final long PING_INTERVAL_MILLIS = 1000;

    /**
     * The number of unapplied entries that does not count as a backlog. Even a process that has just started applies
     * them within a few milliseconds.
     */
    private static final long SMALL_BACKLOG = 50;

    /**
     * A follower stays ready for this many election timeouts after it loses contact with the leader or starts to lag.
     */
    private static final int READINESS_TIMEOUTS = 3;

    private static final long TRANSPORT_CLOSE_MILLIS = 100;

    /**
     * The timeout for closing the Raft group. The log writer of Ratis alone takes up to one second to stop, and three
     * seconds if the disk is slow.
     */
    private static final long GROUP_CLOSE_MILLIS = 10_000;

    final ReplicaFiles files;
    final ReplicaListeners listeners = new ReplicaListeners();
    final ReplicaReports reports = new ReplicaReports();
    final BackgroundTasks tasks;
    final CheckTimer checks;
    final ElectionTimeouts timeouts;
    final LeaderChecks leaderChecks;
    final StateWaiters waiters;
    final LeadershipTracker leadership;
    final RegistryStateMachine stateMachine;
    final LeaderConfirmations confirmations;
    final GroupCommit groupCommit;
    final SnapshotScheduler snapshotScheduler;
    final FollowerReadiness followerReadiness;
    final CommitProgress commits;
    final RaftServer.Division division;
    final GroupAdmin admin;
    final MemberReplies members;
    final MemberGossip pings;
    final LeadershipController controller;
    final Candidacy candidacy;

    private final RaftGroupConfig config;
    private final RaftOptions options;
    private final RaftMetrics metrics;
    private final Fatal fatal;
    private final RaftGroupMemberId memberId;
    private final PeerAddresses addresses;
    private final PeerConnector connector;
    private final ElectionTurns turns;
    private final VoteTally tally = new VoteTally();
    private final FailoverTimings failoverTimings = new FailoverTimings(System::nanoTime);
    private final EntryVerifier verifier = new EntryVerifier();
    private final RaftServer server;
    private final ReplicaWatchdog watchdog;
    private final LeaderLivenessProbe leaderProbe;

    ReplicaComponents(DataFolder folder, RaftGroupConfig config, RaftOptions options, RaftMetrics metrics, Fatal fatal)
            throws IOException {
        String node = config.self().node();
        RaftPeerId selfId = RaftPeerId.valueOf(folder.identity().peerId());
        RaftGroupId groupId = RaftGroupId.valueOf(UUID.nameUUIDFromBytes(
                (config.clusterId() + "/" + RaftGroupConfig.GROUP).getBytes(StandardCharsets.UTF_8)));
        this.config = config;
        this.options = options;
        this.metrics = metrics;
        this.fatal = fatal;
        this.memberId = RaftGroupMemberId.valueOf(selfId, groupId);
        this.addresses = new PeerAddresses(config.configuredPeers());
        this.connector = new PeerConnector(options.security());
        this.timeouts =
                new ElectionTimeouts(options.electionTimeoutMin(), options.electionTimeoutMax(), System::nanoTime);

        HeapShortage heapShortage = new HeapShortage(Runtime.getRuntime().maxMemory(), LOG::warn);
        ReplicaFiles.Opened opened = ReplicaFiles.open(folder, groupId, heapShortage::check, fatal);
        this.files = opened.files();
        this.tasks = new BackgroundTasks(fatal);
        this.checks = new CheckTimer(
                options.electionTimeoutMin().dividedBy(2),
                (delay, task) -> tasks.schedule(delay, "the check of the leadership and the durable mark", task),
                System::nanoTime,
                this::check);
        this.waiters = new StateWaiters(config.clusterId(), this::located);
        this.leadership = new LeadershipTracker(
                config, selfId, addresses, tasks, listeners, this::division, this::leadershipDependencies);
        DamagedEntryPolicy damagedCopies = new DamagedEntryPolicy(
                new DamageRemedies(), verifier, timeouts, System::nanoTime, reports::error, fatal);
        this.stateMachine = new RegistryStateMachine(
                config.clusterId(),
                RaftGroupConfig.GROUP,
                files.snapshots(),
                opened.stored(),
                damagedCopies,
                fatal,
                metrics,
                new StateMachineEvents(
                        listeners,
                        waiters,
                        leadership,
                        this::division,
                        tally,
                        checks,
                        heapShortage,
                        files,
                        tasks,
                        fatal));
        this.confirmations = new LeaderConfirmations(
                selfId, () -> division().getRaftConf(), System::nanoTime, leadership.notLeaderError());
        this.groupCommit = new GroupCommit(
                config.clusterId(),
                RaftGroupConfig.GROUP,
                new LogWriter(selfId, groupId, this::division, leadership::notLeaderError, metrics),
                System::currentTimeMillis,
                leadership.notLeaderError());
        this.snapshotScheduler = new SnapshotScheduler(
                options,
                this::snapshotTurn,
                stateMachine,
                files.snapshots(),
                files.groupFolder(),
                this::log,
                SnapshotThrottle.BYTES_PER_SECOND,
                metrics);
        this.followerReadiness = new FollowerReadiness(
                () -> timeouts.max().multipliedBy(READINESS_TIMEOUTS), stateMachine::position, System::nanoTime);
        this.commits = new CommitProgress(node, timeouts, System::nanoTime);
        this.turns = new ElectionTurns(options.electionTimeoutMin(), System::nanoTime);
        LogSyncTimes.addListener(memberId, metrics::onSynced);

        this.server = buildServer(damagedCopies);
        this.division = server.getDivision(groupId);
        this.admin = new GroupAdmin(server, division, leadership, listeners, addresses, timeouts);
        this.members = new MemberReplies(node, leadership, confirmations, admin, timeouts);
        this.pings = new MemberGossip(connector, members::others, System::nanoTime);
        RatisLeader leader = new RatisLeader(division.getInfo(), admin, members, pings, timeouts);
        listeners.add(leader);
        this.controller =
                new LeadershipController(node, leader, options.electionTimeoutMax(), System::nanoTime, reports);
        this.candidacy = new Candidacy(server, division, turns, controller::abstains);
        this.watchdog = new ReplicaWatchdog(
                division,
                confirmations,
                problem -> controller.stepDown(StepDownReason.LOST_QUORUM, problem),
                tasks,
                failoverTimings,
                timeouts,
                fatal);
        this.leaderChecks = new LeaderChecks(
                division,
                leadership,
                watchdog,
                groupCommit,
                commits,
                timeouts.congestion(),
                followerReadiness::hasBeenReady,
                new CongestedLeader(node, options.electionTimeoutMax(), timeouts.congestion(), System::nanoTime),
                confirmations,
                members,
                pings,
                controller);
        this.leaderProbe = createLeaderProbe();
    }

    private RaftServer buildServer(DamagedEntryPolicy damagedCopies) throws IOException {
        RaftGroup group = config.founders().isEmpty()
                ? RaftGroup.valueOf(memberId.getGroupId())
                : RaftGroup.valueOf(
                        memberId.getGroupId(),
                        config.founders().stream().map(PeerAddresses::raftPeer).toList());
        return RaftServer.newBuilder()
                .setServerId(memberId.getPeerId())
                .setGroup(group)
                .setStateMachineRegistry(id -> stateMachine)
                .setProperties(RatisProperties.create(files.folder(), options))
                .setParameters(PeerRpcType.parameters(new PeerRpcType.Components(
                        turns,
                        tally,
                        timeouts,
                        PeerLinkFactory.parseAddress(config.listenAddress()),
                        confirmations,
                        PeerLinkFactory.create(timeouts, addresses, connector),
                        files.votes(),
                        failoverTimings,
                        followerReadiness,
                        new SnapshotReceiver(files.snapshots(), fatal),
                        new LogDivergence(files.folder(), fatal),
                        verifier,
                        damagedCopies,
                        commits,
                        this::abstains,
                        this::mayAskForVote)))
                // RECOVER keeps the existing data. The default option of Ratis formats the storage.
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }

    private LeaderLivenessProbe createLeaderProbe() {
        PeerObservationExchange views = new PeerObservationExchange(division, port(), pings, members);
        SilentLeaderDetector silence = new SilentLeaderDetector(
                HeartbeatTimes.of(options.electionTimeoutMin()), timeouts, failoverTimings, views, System::nanoTime);
        views.serve(silence, timeouts.congestion(), turns, controller::onAskedToAbstain, listeners);
        return new LeaderLivenessProbe(
                config.self().node(),
                options.security(),
                admin::members,
                this::hasBacklog,
                candidacy::compareLog,
                silence,
                candidacy::startElection);
    }

    void start() throws IOException {
        try {
            server.start();
            verifier.onLogOpened(log().getLastEntryTermIndex());
            files.restoreCommitIndex(log(), division.getInfo().getCurrentTerm());
            listeners.add(leaderProbe);
            listeners.add(new ReplicaListener() {
                @Override
                public void onLeadership(Leadership now) {
                    if (!now.leader().isEmpty()) {
                        metrics.onLeader(now.term());
                    }
                }
            });
            metrics.followLag(() -> members.lag(log().getNextIndex() - 1));
            tasks.startThread("muster-leader-probe", "the liveness probe of the leader", leaderProbe::run);
            checks.start();
            tasks.repeat(STORAGE_INTERVAL_MILLIS, "the sync of the durable mark", files::syncMark);
            tasks.repeat(STORAGE_INTERVAL_MILLIS, "the snapshot scheduler", snapshotScheduler::takeIfDue);
            String removal = "the cluster has removed node " + config.self().node() + "; "
                    + files.folder().readmissionInstructions();
            tasks.repeat(
                    GROUP_CHECK_INTERVAL_MILLIS,
                    "the check of the Raft group",
                    () -> watchdog.checkGroupIsOpen(removal, files::checkWritable));
            tasks.repeatWithoutDisk(PING_INTERVAL_MILLIS, "the pings of the other members", pings::run);
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /** Returns whether the next check has to follow soon. */
    private boolean check() throws IOException {
        boolean isLeaderInDoubt = leaderChecks.run();
        files.raiseMark(log());
        return isLeaderInDoubt || files.isMarkBehind(log());
    }

    /**
     * Whether this node has many committed entries to apply, for example after a restart. A new leader serves clients
     * only after it has applied them.
     */
    private boolean hasBacklog() {
        Replica.Progress now = progress();
        return now.commitIndex() - now.appliedIndex() > SMALL_BACKLOG;
    }

    Replica.Progress progress() {
        return new Replica.Progress(
                Math.max(0, located().index()),
                Math.max(0, log().getLastCommittedIndex()),
                files.snapshots().latestIndex());
    }

    PeerServer port() {
        return ((PeerRpc) server.getServerRpc()).port();
    }

    RaftLog log() {
        return division.getRaftLog();
    }

    /** Stops without the mark of a clean shutdown. */
    void abort() {
        stopTasks();
        try {
            server.getServerRpc().close();
        } catch (IOException e) {
            LOG.warn("stopping: {}", e.toString());
        }
        closeFiles();
        closeRatis();
    }

    void close() {
        snapshotScheduler.takeBeforeStop();
        stopTasks();
        try {
            files.markCleanShutdown(log());
        } catch (IOException e) {
            LOG.error("stopping: the clean shutdown could not be recorded: {}", e.toString());
        }
        closeFiles();
        closeRatis();
    }

    private void closeFiles() {
        try {
            files.close();
        } catch (IOException e) {
            LOG.warn("stopping: {}", e.toString());
        }
    }

    private void stopTasks() {
        leaderProbe.close();
        tasks.close();
        groupCommit.close();
        snapshotScheduler.close();
        pings.close();
    }

    private void closeRatis() {
        // Closing the division closes the log. After that, Ratis only waits for idle event loops, by default for
        // seconds.
        BoundedClose.within(GROUP_CLOSE_MILLIS, division);
        BoundedClose.within(TRANSPORT_CLOSE_MILLIS, server);
        connector.close();
        LogSyncTimes.removeListener(memberId);
    }

    private RaftServer.Division division() {
        return division;
    }

    private StateAtLogPosition located() {
        return stateMachine.located();
    }

    private SnapshotTrigger.Turn snapshotTurn() {
        return SnapshotTrigger.Turn.of(
                config.self().node(), admin.members().stream().map(Peer::node).toList());
    }

    private boolean abstains() {
        return controller.abstains();
    }

    private boolean mayAskForVote(RaftPeer member) {
        return FloorVoters.mayAsk(
                located().state().featureLevel(), timeout -> pings.view(addresses.locate(member), timeout));
    }

    private LeadershipTracker.Dependencies leadershipDependencies() {
        return new LeadershipTracker.Dependencies(
                confirmations, groupCommit, () -> located().state(), failoverTimings);
    }

    private final class DamageRemedies implements DamagedEntryPolicy.Node {
        @Override
        public Replica.Progress progress() {
            return ReplicaComponents.this.progress();
        }

        @Override
        public boolean isOnlyMember() {
            return admin.members().size() == 1;
        }

        @Override
        public void stepDown(String problem) {
            controller.stepDown(StepDownReason.DAMAGED_LOG, problem);
        }

        @Override
        public CompletableFuture<?> transferLeadershipExceptTo(RaftPeerId follower, String problem) {
            String excluded = Identity.nodeOf(follower.toString());
            return controller.handOver(StepDownReason.DAMAGED_LOG, problem, node -> !node.equals(excluded));
        }

        @Override
        public void takeSnapshot(long index) {
            snapshotScheduler.takeThrough(index);
        }
    }
}
