// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.core.Limits;
import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.CommandResult;
import dev.muster.core.event.EventRecord;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.server.memory.HeapShortage;
import dev.muster.server.memory.LeaderQuota;
import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.raft.preflight.MembersCopy;
import dev.muster.server.raft.preflight.MetadataPreflight;
import dev.muster.server.raft.preflight.StoragePreflight;
import dev.muster.server.raft.preflight.VoteRecord;
import dev.muster.server.raft.preflight.VoteStore;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingTopic;
import dev.muster.server.replica.AppliedEntry;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.LocatedState;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ProgressWaiters;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.server.replica.StateHashAt;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.DurableMark;
import dev.muster.server.storage.StorageException;
import dev.muster.v1.Result;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Replica} on Apache Ratis. Creates, starts and stops the components of this package and delegates to them:
 * {@link GroupCommit} appends commands to the log, {@link QuorumContact} confirms the leadership for reads, {@link
 * LeadershipTracker} tracks the leader, {@link GroupAdmin} changes the members and transfers leadership, and {@link
 * BackgroundTasks} runs the periodic work.
 *
 * <p>Thread-safe. Log entries are applied on a thread of Ratis.
 */
public final class RaftReplica implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

    /** The name of the only Raft group, as log entries, snapshots and resume tokens contain it. */
    public static final String GROUP = "registry";

    private static final long GROUP_CHECK_INTERVAL_MILLIS = 1000;
    private static final long STORAGE_INTERVAL_MILLIS = 1000;
    private static final long PING_INTERVAL_MILLIS = 1000;

    /** Even a process that has just started applies this many entries within a few milliseconds. */
    private static final long SMALL_BACKLOG = 50;

    /** A follower stays ready for this many election timeouts without contact with the leader, or while it lags. */
    private static final int READINESS_TIMEOUTS = 3;

    private static final long TRANSPORT_CLOSE_MILLIS = 100;

    /** The log writer of Ratis alone takes up to one second to stop, and three seconds if the disk is slow. */
    private static final long GROUP_CLOSE_MILLIS = 10_000;

    /** Well below the largest step by which one command may advance the clock of the registry. */
    private static final long CLOCK_INTERVAL_MILLIS = Limits.MAX_CLOCK_STEP_MILLIS / 6;

    private final RaftGroupConfig config;
    private final PeerAddresses addresses;
    private final PeerConnector connector;
    private final DataFolder folder;
    private final RaftOptions options;
    private final RaftMetrics metrics;
    private final Fatal fatal;
    private final DurableMark durableMark;
    private final MembersCopy membersCopy;
    private final SnapshotStore snapshots;
    private final SnapshotScheduler snapshotScheduler;
    private final RegistryStateMachine stateMachine;
    private final QuorumContact quorumContact;
    private final GroupCommit groupCommit;
    private final ProgressWaiters revisionWaiters;
    private final ProgressWaiters indexWaiters;
    private final List<String> repairs;
    private final BackgroundTasks tasks;
    private final CheckTimer checks;
    private final ReplicaListeners listeners = new ReplicaListeners();
    private final LeadershipTracker leadership;
    private final GroupAdmin admin;
    private final LeaderLivenessProbe leaderProbe;
    private final FollowerReadiness followerReadiness;
    private final ReplicaWatchdog watchdog;
    private final ElectionTimeouts electionTimeouts;
    private final MemberReplies members;
    private final MemberPings pings;
    private final CommitProgress commits;
    private final CongestedLeader congestedLeader;
    private final FailoverTimings failoverTimings = new FailoverTimings(System::nanoTime);
    private final EntryVerifier verifier = new EntryVerifier();
    private final FaultReports faultReports = new FaultReports();
    private final WriteGate writeGate = new WriteGate();
    private final LeaderQuota leaderQuota = new LeaderQuota(this::state);
    private final HeapShortage heapShortage =
            new HeapShortage(Runtime.getRuntime().maxMemory(), LOG::warn);
    private final RaftServer server;
    private final RaftGroupId groupId;
    private final RaftPeerId selfId;
    private final long termAtStart;
    private final RaftServer.Division division;
    private final AtomicBoolean closed = new AtomicBoolean();

    private RaftReplica(
            DataFolder folder, RaftGroupConfig config, RaftOptions options, RaftMetrics metrics, Fatal fatal)
            throws IOException {
        this.config = config;
        this.addresses = new PeerAddresses(config.configuredPeers());
        this.connector = new PeerConnector(options.security());
        this.electionTimeouts =
                new ElectionTimeouts(options.electionTimeoutMin(), options.electionTimeoutMax(), System::nanoTime);
        this.folder = folder;
        this.options = options;
        this.metrics = metrics;
        this.fatal = fatal;
        this.durableMark = DurableMark.open(folder.durableMarkFile());
        this.membersCopy = new MembersCopy(folder.membersCopyFile());
        RestoreBootstrap.installBackup(folder);
        this.snapshots = new SnapshotStore(folder);
        heapShortage.check(snapshots.estimateNewest());
        Optional<LocatedState> stored = Optional.ofNullable(snapshots.load());
        this.repairs = StoragePreflight.check(
                folder, durableMark.index(), stored.map(LocatedState::index).orElse(-1L));
        this.selfId = RaftPeerId.valueOf(folder.identity().peerId());
        this.groupId = RaftGroupId.valueOf(
                UUID.nameUUIDFromBytes((config.clusterId() + "/" + GROUP).getBytes(StandardCharsets.UTF_8)));
        this.termAtStart = storedTerm(groupFolder().resolve(VoteStore.RATIS_FILE));
        DamagedCopies damagedCopies = new DamagedCopies(
                new DamageRemedies(), verifier, electionTimeouts, System::nanoTime, faultReports, fatal);
        this.stateMachine = new RegistryStateMachine(
                config.clusterId(),
                GROUP,
                snapshots,
                stored,
                damagedCopies,
                fatal,
                metrics,
                new StateMachineListener());
        this.revisionWaiters = new ProgressWaiters(() -> ownRevision(state()));
        this.indexWaiters = new ProgressWaiters(() -> located().index());
        this.tasks = new BackgroundTasks(fatal);
        this.checks = new CheckTimer(
                options.electionTimeoutMin().dividedBy(2),
                (delay, task) -> tasks.schedule(delay, "the check of the leadership and the durable mark", task),
                System::nanoTime,
                this::check);
        this.leadership = new LeadershipTracker(
                config, selfId, addresses, tasks, listeners, this::division, this::leadershipDependencies);
        this.quorumContact = new QuorumContact(
                selfId, () -> division().getRaftConf(), System::nanoTime, leadership.notLeaderError());
        this.groupCommit = new GroupCommit(
                config.clusterId(),
                GROUP,
                new LogWriter(selfId, groupId, this::division, leadership::notLeaderError, metrics),
                System::currentTimeMillis,
                leadership.notLeaderError());
        this.snapshotScheduler = new SnapshotScheduler(
                options, config.snapshotPhase(), stateMachine, snapshots, groupFolder(), this::log, metrics);
        this.followerReadiness = new FollowerReadiness(
                () -> electionTimeouts.max().multipliedBy(READINESS_TIMEOUTS),
                stateMachine::position,
                System::nanoTime);
        LogSyncTimes.addListener(memberId(), metrics::onSynced);
        this.commits = new CommitProgress(config.self().node(), electionTimeouts, System::nanoTime, faultReports);
        this.congestedLeader = new CongestedLeader(
                config.self().node(),
                options.electionTimeoutMax(),
                electionTimeouts.congestion(),
                System::nanoTime,
                faultReports);
        this.server = buildServer(damagedCopies);
        this.division = server.getDivision(groupId);
        this.admin = new GroupAdmin(
                server, division, config.self().node(), leadership, listeners, addresses, electionTimeouts);
        this.watchdog = new ReplicaWatchdog(
                division, quorumContact, admin::stepDown, tasks, failoverTimings, electionTimeouts, fatal);
        this.members = new MemberReplies(config.self().node(), leadership, quorumContact, admin, electionTimeouts);
        this.pings = new MemberPings(connector, members::others);
        PeerViews views = new PeerViews(division, port(), pings, members, () -> state().featureLevel());
        SilentLeader silence = new SilentLeader(
                HeartbeatTimes.of(options.electionTimeoutMin()),
                electionTimeouts,
                failoverTimings,
                views,
                System::nanoTime);
        views.serve(silence, electionTimeouts.congestion(), ((PeerRpc) server.getServerRpc()).turns(), listeners);
        this.leaderProbe = new LeaderLivenessProbe(
                config.self().node(),
                options.security(),
                admin::members,
                this::hasBacklog,
                admin::compareLog,
                silence,
                admin::startElection);
    }

    /**
     * Starts the replica of this node. Returns when the replica takes part in the Raft group; the leader may still be
     * unknown then.
     *
     * @throws StorageException if the data folder must not be used
     * @throws UncheckedIOException if the Raft port is in use
     */
    public static RaftReplica start(
            DataFolder folder, RaftGroupConfig config, RaftOptions options, RaftMetrics metrics, Fatal fatal) {
        try {
            RaftReplica replica = new RaftReplica(folder, config, options, metrics, fatal);
            replica.startComponents();
            return replica;
        } catch (IOException | RuntimeException e) {
            if (e instanceof StorageException unusable) {
                throw unusable;
            }
            if (isPortInUse(e)) {
                throw new UncheckedIOException(
                        "cannot listen at " + config.listenAddress() + " for other nodes",
                        new BindException(e.getMessage()));
            }
            throw new StorageException(
                    StorageException.Kind.UNUSABLE,
                    "the log in " + folder.raftFolder() + " cannot be opened: " + Failures.unwrap(e) + "; "
                            + folder.rejoinInstructions(),
                    e);
        }
    }

    /** The folder in which Ratis stores the log and the metadata of the group. */
    private Path groupFolder() {
        return folder.raftFolder().resolve(groupId.getUuid().toString()).resolve("current");
    }

    /** Read before Ratis starts, because the first request of a candidate changes the file. */
    private static long storedTerm(Path voteFile) throws IOException {
        return Files.exists(voteFile)
                ? VoteRecord.read(voteFile).map(VoteRecord::term).orElse(0L)
                : 0;
    }

    private RaftServer buildServer(DamagedCopies damagedCopies) throws IOException {
        RaftGroup group = config.founders().isEmpty()
                ? RaftGroup.valueOf(groupId)
                : RaftGroup.valueOf(
                        groupId,
                        config.founders().stream().map(GroupAdmin::raftPeer).toList());
        return RaftServer.newBuilder()
                .setServerId(selfId)
                .setGroup(group)
                .setStateMachineRegistry(id -> stateMachine)
                .setProperties(RatisProperties.create(folder, options))
                .setParameters(PeerRpcType.parameters(new PeerRpcType.Components(
                        new ElectionTurns(options.electionTimeoutMin(), System::nanoTime),
                        electionTimeouts,
                        PeerLinkFactory.parseAddress(config.listenAddress()),
                        quorumContact,
                        PeerLinkFactory.create(electionTimeouts, addresses, connector),
                        new VoteStore(groupFolder().resolve(VoteStore.RATIS_FILE), folder.voteCopyFile()),
                        failoverTimings,
                        followerReadiness,
                        new SnapshotReceiver(snapshots, fatal),
                        new LogDivergence(folder, fatal),
                        verifier,
                        damagedCopies,
                        commits)))
                // The default of Ratis formats the disk.
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
    }

    private void startComponents() throws IOException {
        try {
            server.start();
            verifier.onLogOpened(log().getLastEntryTermIndex());
            restoreCommitIndex();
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
            tasks.repeat(STORAGE_INTERVAL_MILLIS, "the sync of the durable mark", durableMark::sync);
            tasks.repeat(STORAGE_INTERVAL_MILLIS, "the snapshot scheduler", snapshotScheduler::takeIfDue);
            String removal = "the cluster has removed node " + node() + "; " + folder.readmissionInstructions();
            tasks.repeat(
                    GROUP_CHECK_INTERVAL_MILLIS,
                    "the check of the Raft group",
                    () -> watchdog.checkGroupIsOpen(removal));
            tasks.repeat(CLOCK_INTERVAL_MILLIS, "the clock", this::advanceClock);
            tasks.repeat(PING_INTERVAL_MILLIS, "the pings of the other members", pings::run);
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Restores the commit index from the durable mark: all entries up to it were committed before the node stopped.
     * Ratis learns the commit index from a leader only. Without this step, a restarted cluster would elect a leader
     * first and apply its log afterwards, while all clients wait.
     */
    private void restoreCommitIndex() {
        log().updateCommitIndex(durableMark.index(), division().getInfo().getCurrentTerm(), false);
    }

    // Reads and writes

    @Override
    public String node() {
        return config.self().node();
    }

    @Override
    public RegistryState state() {
        return stateMachine.located().state();
    }

    @Override
    public LocatedState located() {
        return stateMachine.located();
    }

    /**
     * The state hashes of this node at several log indexes in ascending order; the last one is that of the current
     * state.
     */
    public List<StateHashAt> stateHashes() {
        return stateMachine.stateHashes();
    }

    @Override
    public Leadership leadership() {
        return leadership.current();
    }

    @Override
    public boolean isElected() {
        return division.getInfo().isLeader();
    }

    @Override
    public Optional<String> notReady() {
        Leadership now = leadership.current();
        if (!now.leads()) {
            return now.leader().isEmpty() ? Optional.of("no leader is known") : followerReadiness.notReadyReason();
        }
        return quorumContact.unconfirmedNanos() <= electionTimeouts.max().toNanos()
                ? Optional.empty()
                : Optional.of("no majority confirms that it leads");
    }

    @Override
    public CompletableFuture<Result> submit(Command command) {
        ReplicaException rejection = rejectionOf(command);
        return rejection == null
                ? leaderQuota.submit(
                        command, admitted -> groupCommit.submit(admitted).thenApply(CommandResult::parsed))
                : CompletableFuture.failedFuture(rejection);
    }

    @Override
    public List<CompletableFuture<CommandResult>> submitAll(List<Command> commands) {
        return !leaderQuota.isReached() && commands.stream().allMatch(command -> rejectionOf(command) == null)
                ? groupCommit.submitAll(commands)
                : Replica.super.submitAll(commands);
    }

    private @Nullable ReplicaException rejectionOf(Command command) {
        return leadership.current().leads() ? writeGate.rejectionOf(command) : leadership.notLeaderError();
    }

    /**
     * Rejects the writes of clients for this reason while this node leads; accepts them again if the reason is empty.
     */
    public void rejectWrites(Optional<String> reason) {
        writeGate.setReason(reason);
    }

    /** Sets the quota that this node enforces as the leader while the state has none. */
    public void enforceQuota(Quota quota) {
        leaderQuota.set(quota);
    }

    /**
     * Waits for the commit index and not only for the applied index: a follower may already have shown entries that are
     * committed and that this node has not applied.
     */
    @Override
    public CompletableFuture<Void> linearize() {
        long committed = log().getLastCommittedIndex();
        return confirmLeadership().thenCompose(confirmed -> indexWaiters.await(committed));
    }

    @Override
    public CompletableFuture<Void> confirmLeadership() {
        if (!leadership.current().leads()) {
            return CompletableFuture.failedFuture(leadership.notLeaderError());
        }
        CompletableFuture<Void> barrier = quorumContact.barrier();
        checks.checkSoon();
        return barrier;
    }

    @Override
    public CompletableFuture<Void> awaitRevision(long revision) {
        return revisionWaiters.await(revision);
    }

    /** Until a restored cluster begins its epoch, the state has a revision of another history, which may be the higher one. */
    private long ownRevision(RegistryState state) {
        return state.clusterId().equals(config.clusterId()) ? state.revision() : 0;
    }

    @Override
    public void addListener(ReplicaListener listener) {
        listeners.add(listener);
    }

    private final class DamageRemedies implements DamagedCopies.Node {
        @Override
        public Progress progress() {
            return RaftReplica.this.progress();
        }

        @Override
        public boolean isOnlyMember() {
            return members().size() == 1;
        }

        @Override
        public void stepDown() {
            admin.stepDown();
        }

        @Override
        public CompletableFuture<?> transferLeadershipExceptTo(RaftPeerId follower) {
            return admin.transferLeadershipExceptTo(follower);
        }

        @Override
        public void takeSnapshot(long index) {
            snapshotScheduler.takeThrough(index);
        }
    }

    private final class StateMachineListener implements RegistryStateMachine.Listener {
        @Override
        public void onEntry(AppliedEntry entry) {
            listeners.onEntry(entry);
        }

        @Override
        public void onEvents(List<EventRecord> events) {
            listeners.onEvents(events);
        }

        @Override
        public void onIndexApplied(long index) {
            indexWaiters.onProgress(index);
            checks.checkSoon();
        }

        @Override
        public void onStateApplied(RegistryState state) {
            heapShortage.check(state.estimatedBytes());
            revisionWaiters.onProgress(ownRevision(state));
            listeners.onApplied(state);
        }

        @Override
        public void onLeaderReady() {
            leadership.onElected();
        }

        @Override
        public void onLeadershipLost() {
            leadership.onLeadershipLost();
        }

        @Override
        public void onMembersChanged() {
            try {
                membersCopy.update(groupFolder().resolve(MetadataPreflight.MEMBERS));
            } catch (IOException e) {
                onLogFailed(e);
            }
        }

        @Override
        public void onLeaderChanged() {
            leadership.onLeaderChanged();
        }

        @Override
        public void onLogFailed(Throwable cause) {
            fatal.end(Fatal.Cause.LOG_IO, "the log could not be written: " + cause, cause);
        }

        @Override
        public void onRemoved() {
            fatal.end(
                    Fatal.Cause.REPLACED,
                    "the cluster has removed node " + node() + ", or has another disk under its name; "
                            + folder.readmissionInstructions(),
                    new IllegalStateException("no member"));
        }

        @Override
        public void onShutdown() {
            if (!tasks.isClosed()) {
                fatal.end(
                        Fatal.Cause.DEFECT,
                        "Ratis stopped without a request",
                        new IllegalStateException("unexpected shutdown of the Raft server"));
            }
        }
    }

    /**
     * Whether this node has many committed entries to apply, for example after a restart. A new leader serves clients
     * only after it has applied them.
     */
    private boolean hasBacklog() {
        Progress now = progress();
        return now.commitIndex() - now.appliedIndex() > SMALL_BACKLOG;
    }

    // Periodic work

    /** Returns whether the next check has to follow soon. */
    private boolean check() throws IOException {
        leadership.detectLostLeader();
        checkCongestion(electionTimeouts.congestion());
        boolean isLeaderInDoubt = watchdog.checkLeader();
        checkCommits();
        raiseMark();
        return isLeaderInDoubt
                || !commits.stall().waited().isZero()
                || durableMark.index() < log().getLastCommittedIndex();
    }

    private void checkCongestion(Congestion congestion) {
        if (congestion.check(division.getInfo().getLeaderId() != null)) {
            pings.tellOfCongestion();
        }
        String leader = leadership.current().leader();
        if (congestion.isPresent() && division.getInfo().isFollower() && !leader.isEmpty()) {
            List<Peer> followers = members.others().stream()
                    .filter(peer -> !peer.node().equals(leader))
                    .toList();
            congestion.betterLinks().survey(followers, pings::large, pings::offerBetterLinks);
        }
    }

    private void checkCommits() {
        if (!division.getInfo().isLeader()) {
            commits.onFollowing();
            congestedLeader.onFollowing();
        } else if (congestedLeader.check(quorumContact::unconfirmedNanos, members::followers)) {
            commits.abstain();
            admin.stepDown();
        } else if (commits.check(log().getLastCommittedIndex(), log().getFlushIndex(), members::followers)) {
            admin.stepDown();
        }
    }

    /**
     * Raises the durable mark to the entries that are fsynced and committed. Does nothing during the installation of a
     * snapshot: Ratis counts the entries that it covers as flushed before the snapshot is durable.
     */
    private void raiseMark() throws IOException {
        long durable = Math.min(log().getFlushIndex(), log().getLastCommittedIndex());
        if (!snapshots.isInstalling()) {
            durableMark.raise(durable);
        }
    }

    /** Submits a command without effect, because only commands advance the clock of the registry. */
    private void advanceClock() {
        var unused = submit(Command.newBuilder()
                        .setBarrier(Barrier.getDefaultInstance())
                        .build())
                .exceptionally(notLeader -> Result.getDefaultInstance());
    }

    // Administration

    @Override
    public Progress progress() {
        return new Progress(
                Math.max(0, located().index()), Math.max(0, log().getLastCommittedIndex()), snapshots.latestIndex());
    }

    @Override
    public List<Peer> members() {
        return admin.members();
    }

    /**
     * The newest ping of the Raft port of another member. Fails if the member does not
     * answer. Each member is pinged once a second.
     */
    public CompletableFuture<PingReply> newestPing(Peer member) {
        return pings.newest(member);
    }

    /** Tells the other members this status in the answers to their pings. The supplier must not block. */
    public void answerPingsWith(Supplier<StatusResponse> health) {
        port().answerPings(PingTopic.HEALTH, content -> health.get().toByteArray());
    }

    /** Sends a ping to the Raft port of another member that needs packets of the full size. Fails without an answer. */
    public CompletableFuture<?> sendLargePing(Peer member) {
        return pings.large(member);
    }

    @Override
    public void tellMembers(PortComplaint complaint) {
        pings.tellAll(complaint);
    }

    @Override
    public void tellMembers(RestartNotice notice) {
        pings.tellAll(notice);
    }

    @Override
    public long termAtStart() {
        return termAtStart;
    }

    @Override
    public boolean isCongested() {
        return electionTimeouts.congestion().isPresent();
    }

    /** What keeps this node from committing or replicating as the leader. */
    public CommitStall commitStall() {
        return commits.stall();
    }

    private PeerServer port() {
        return ((PeerRpc) server.getServerRpc()).port();
    }

    /**
     * Whether this node votes in elections. A new member does so as soon as it has received the entry that admits it.
     */
    public boolean isVoter() {
        return division().getInfo().getLifeCycleState().isRunning();
    }

    /** What the start has repaired on the disk, for the event log. */
    public List<String> repairs() {
        return repairs;
    }

    /** Passes the reports about damaged entries and stalled commits since the start to the event log, which must not block. */
    public void reportFaultsTo(Consumer<String> eventLog) {
        faultReports.sendTo(eventLog);
    }

    @Override
    public CompletableFuture<SnapshotTaken> takeSnapshot() {
        return snapshotScheduler.take();
    }

    @Override
    public CompletableFuture<List<Peer>> answeringMembers() {
        return members.answering();
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target) {
        return admin.changeMembers(expected, target);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String target) {
        return admin.transferLeadership(target);
    }

    /** Transfers leadership to another member if this node is the leader. Waits for about a second at most. */
    public void tryTransferLeadership() {
        if (!leadership.current().leads() || members().size() == 1) {
            return;
        }
        try {
            transferLeadership("").get(GroupAdmin.TRANSFER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "the leadership transfer before the stop failed: {}",
                    Failures.unwrap(e).toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts an election without waiting for the timeout, unless there has been one. */
    public void startFirstElection() {
        admin.startFirstElection();
    }

    /** Stops without a transfer of leadership and without the mark of a clean shutdown. */
    public void abort() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        try (durableMark) {
            stopTasks();
            server.getServerRpc().close();
        } catch (IOException e) {
            LOG.warn("stopping: {}", e.toString());
        }
        closeRatis();
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        tryTransferLeadership();
        snapshotScheduler.takeBeforeStop();
        stopTasks();
        try {
            raiseMark();
            durableMark.sync();
            folder.markCleanShutdown();
            durableMark.close();
        } catch (IOException e) {
            LOG.error("stopping: the clean shutdown could not be recorded: {}", e.toString());
        }
        closeRatis();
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
        BoundedClose.within(GROUP_CLOSE_MILLIS, division());
        BoundedClose.within(TRANSPORT_CLOSE_MILLIS, server);
        connector.close();
        LogSyncTimes.removeListener(memberId());
    }

    private RaftGroupMemberId memberId() {
        return RaftGroupMemberId.valueOf(selfId, groupId);
    }

    RaftServer.Division division() {
        return division;
    }

    private RaftLog log() {
        return division().getRaftLog();
    }

    private LeadershipTracker.Dependencies leadershipDependencies() {
        return new LeadershipTracker.Dependencies(quorumContact, groupCommit, this::state, failoverTimings);
    }

    private static boolean isPortInUse(@Nullable Throwable e) {
        return e != null && (e instanceof BindException || isPortInUse(e.getCause()));
    }
}
