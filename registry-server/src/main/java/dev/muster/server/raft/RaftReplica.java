// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.CommandResult;
import dev.muster.internal.v1.Barrier;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.server.leadership.Evidence;
import dev.muster.server.leadership.Fitness;
import dev.muster.server.leadership.LeadershipController;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.gossip.PingReply;
import dev.muster.server.raft.leader.GroupAdmin;
import dev.muster.server.raft.log.WriteGate;
import dev.muster.server.raft.replication.CommitStall;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.replica.StateHashAt;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.StorageException;
import dev.muster.server.task.Fatal;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Replica} on Apache Ratis. It passes each call to one of its {@link ReplicaComponents}: {@code GroupCommit} appends commands to
 * the log, {@code LeaderConfirmations} confirms the leadership for reads, {@link GroupAdmin} changes the members, and the {@link
 * LeadershipController} ends the leadership.
 *
 * <p>Thread-safe. Log entries are applied on a thread of Ratis.
 */
public final class RaftReplica implements Replica {
    private static final Logger LOG = LoggerFactory.getLogger(RaftReplica.class);

    /**
     * The interval of the no-op commands that advance the clock of the registry. It is well below the largest step that
     * one command may make.
     */
    private static final long CLOCK_INTERVAL_MILLIS = Limits.MAX_CLOCK_STEP_MILLIS / 6;

    private final String node;
    private final ReplicaComponents parts;
    private final WriteGate writeGate = new WriteGate();
    private final AtomicBoolean closed = new AtomicBoolean();

    private RaftReplica(String node, ReplicaComponents parts) {
        this.node = node;
        this.parts = parts;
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
            RaftReplica replica = new RaftReplica(
                    config.self().node(), new ReplicaComponents(folder, config, options, metrics, fatal));
            replica.parts.start();
            replica.parts.tasks.repeat(CLOCK_INTERVAL_MILLIS, "the clock", replica::advanceClock);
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

    // Reads and writes

    @Override
    public String node() {
        return node;
    }

    @Override
    public RegistryState state() {
        return parts.stateMachine.located().state();
    }

    @Override
    public StateAtLogPosition located() {
        return parts.stateMachine.located();
    }

    /**
     * The state hashes of this node at several log indexes in ascending order; the last one is that of the current
     * state.
     */
    public List<StateHashAt> stateHashes() {
        return parts.stateMachine.stateHashes();
    }

    @Override
    public Leadership leadership() {
        return parts.leadership.current();
    }

    @Override
    public boolean isElected() {
        return parts.division.getInfo().isLeader();
    }

    @Override
    public Optional<String> notReady() {
        Leadership now = leadership();
        if (!now.leads()) {
            return now.leader().isEmpty()
                    ? Optional.of("no leader is known")
                    : parts.followerReadiness.notReadyReason();
        }
        return parts.confirmations.unconfirmedNanos() <= parts.timeouts.max().toNanos()
                ? Optional.empty()
                : Optional.of("no majority confirms that it leads");
    }

    @Override
    public CompletableFuture<Result> submit(Command command) {
        ReplicaException rejection = rejectionOf(command);
        return rejection == null
                ? parts.groupCommit.submit(command).thenApply(CommandResult::parsed)
                : CompletableFuture.failedFuture(rejection);
    }

    @Override
    public List<CompletableFuture<CommandResult>> submitAll(List<Command> commands) {
        return commands.stream().allMatch(command -> rejectionOf(command) == null)
                ? parts.groupCommit.submitAll(commands)
                : Replica.super.submitAll(commands);
    }

    private @Nullable ReplicaException rejectionOf(Command command) {
        return leadership().leads() ? writeGate.rejectionOf(command) : parts.leadership.notLeaderError();
    }

    /**
     * Rejects the writes of clients for this reason while this node leads; accepts them again if the reason is empty.
     */
    public void rejectWrites(Optional<String> reason) {
        writeGate.setReason(reason);
    }

    /**
     * Confirms the leadership, and waits until this node has applied all entries up to the current commit index. The applied
     * index would not suffice: a follower may already have shown clients committed entries that this node has not applied yet.
     */
    @Override
    public CompletableFuture<Void> linearize() {
        long committed = parts.log().getLastCommittedIndex();
        return confirmLeadership().thenCompose(confirmed -> parts.waiters.awaitIndex(committed));
    }

    @Override
    public CompletableFuture<Void> confirmLeadership() {
        Leadership now = leadership();
        if (!now.leads()) {
            return CompletableFuture.failedFuture(parts.leadership.notLeaderError());
        }
        CompletableFuture<Void> barrier = parts.confirmations.barrier(now.term());
        parts.checks.checkSoon();
        return barrier;
    }

    @Override
    public CompletableFuture<Void> awaitRevision(long revision) {
        return parts.waiters.awaitRevision(revision);
    }

    @Override
    public void addListener(ReplicaListener listener) {
        parts.listeners.add(listener);
    }

    /** Submits a command without effect, because only commands advance the clock of the registry. */
    private void advanceClock() {
        var _ = submit(Command.newBuilder()
                        .setBarrier(Barrier.getDefaultInstance())
                        .build())
                .exceptionally(notLeader -> Result.getDefaultInstance());
    }

    // Administration

    @Override
    public Progress progress() {
        return parts.progress();
    }

    @Override
    public List<Peer> members() {
        return parts.admin.members();
    }

    /**
     * The newest ping of the Raft port of another member. Fails if the member does not
     * answer. Each member is pinged once a second.
     */
    public CompletableFuture<PingReply> newestPing(Peer member) {
        return parts.pings.newest(member);
    }

    /**
     * Sets the source of the status that this node returns to the pings of other members. The supplier must not block.
     */
    public void answerPingsWith(Supplier<StatusResponse> health) {
        parts.port().answerPings(PingRequestType.HEALTH, content -> health.get().toByteArray());
    }

    /**
     * Sends a ping that is large enough to fill whole packets to the Raft port of another member. Fails without an
     * answer.
     */
    public CompletableFuture<?> sendLargePing(Peer member) {
        return parts.pings.large(member);
    }

    @Override
    public void tellMembers(PortComplaint complaint) {
        parts.pings.tellAll(complaint);
    }

    @Override
    public void tellMembers(RestartNotice notice) {
        parts.pings.tellAll(notice);
    }

    @Override
    public long termAtStart() {
        return parts.files.termAtStart();
    }

    @Override
    public boolean isCongested() {
        return parts.timeouts.congestion().isPresent();
    }

    @Override
    public boolean confirmsLate() {
        return parts.leaderChecks.congestedLeader().confirmsLate();
    }

    /** What keeps this node from committing or replicating as the leader. */
    public CommitStall commitStall() {
        return parts.commits.stall();
    }

    /**
     * Whether this node votes in elections. A new member does so as soon as it has received the entry that admits it.
     */
    public boolean isVoter() {
        return parts.division.getInfo().getLifeCycleState().isRunning();
    }

    /** Describes the repairs made to the files at startup, for the event log. */
    public List<String> repairs() {
        return parts.files.repairs();
    }

    /**
     * Passes all reports about damaged log entries and about leadership to {@code eventLog}, including those buffered since the
     * start. {@code eventLog} must not block.
     */
    public void reportFaultsTo(Consumer<String> eventLog) {
        parts.reports.sendTo(eventLog);
    }

    @Override
    public CompletableFuture<SnapshotTaken> takeSnapshot() {
        return parts.snapshotScheduler.take();
    }

    @Override
    public CompletableFuture<List<Peer>> answeringMembers() {
        return parts.members.answering();
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target) {
        return parts.admin.changeMembers(expected, target);
    }

    @Override
    public void observe(StepDownReason fault, Optional<Evidence> evidence) {
        parts.controller.observe(fault, evidence);
    }

    /** Records the members whose client port this node cannot reach. They rank lower as successors. */
    public void observeUnreachable(Set<String> members) {
        parts.controller.observeUnreachable(members);
    }

    @Override
    public Fitness fitness() {
        return parts.controller.fitness();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String target, StepDownReason reason) {
        if (!leadership().leads()) {
            return CompletableFuture.failedFuture(parts.leadership.notLeaderError());
        }
        if (target.equals(node)) {
            return CompletableFuture.completedFuture(null);
        }
        Predicate<String> isTarget = name -> target.isEmpty() || name.equals(target);
        if (parts.members.others().stream().map(Peer::node).noneMatch(isTarget)) {
            return CompletableFuture.failedFuture(ReplicaException.of(
                    Reason.REASON_INVALID,
                    "node: " + target + " (expected: another member, one of "
                            + members().stream().map(Peer::node).toList() + ")"));
        }
        return parts.controller.handOver(reason, "", isTarget);
    }

    /** Transfers leadership before a shutdown, and returns whether that has happened. Waits for about a second at most. */
    public boolean tryTransferLeadership() {
        if (!leadership().leads() || members().size() == 1) {
            return false;
        }
        try {
            transferLeadership("", StepDownReason.SHUTDOWN)
                    .get(GroupAdmin.TRANSFER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "the leadership transfer before the stop failed: {}",
                    Failures.unwrap(e).toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Starts the first election of a new cluster without waiting for the election timeout. Does nothing if there has been an election. */
    public void startFirstElection() {
        parts.candidacy.startFirstElection();
    }

    /** Stops without a transfer of leadership and without the mark of a clean shutdown. */
    public void abort() {
        if (closed.compareAndSet(false, true)) {
            parts.abort();
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            tryTransferLeadership();
            parts.close();
        }
    }

    RaftServer.Division division() {
        return parts.division;
    }

    private static boolean isPortInUse(@Nullable Throwable e) {
        return e != null && (e instanceof BindException || isPortInUse(e.getCause()));
    }
}
