// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.state;

import com.google.protobuf.UnsafeByteOperations;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.EntryOutcome;
import dev.muster.core.apply.UnsupportedFeatureLevelException;
import dev.muster.core.event.EventRecord;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.raft.log.Batch;
import dev.muster.server.raft.log.DamagedEntryPolicy;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.replica.AppliedEntry;
import dev.muster.server.replica.DefectLog;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.replica.StateHashAt;
import dev.muster.server.task.Fatal;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the Raft group: applies committed log entries with {@link dev.muster.core.apply.Registry#apply} and
 * publishes the new state. The core decides the effect of an entry. Workarounds for faults of Ratis are in other
 * classes.
 *
 * <p>No method that applies an entry throws. Otherwise Ratis would close the Raft group on every replica, again after
 * each restart. {@link DamagedEntryPolicy} decides about an unreadable entry; any other exception ends the process.
 */
public final class RegistryStateMachine extends BaseStateMachine {

    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    /** Receives the notifications of the state machine on threads of Ratis. Implementations must not block. */
    public interface Listener {
        /** Ratis has opened its directory, and has not yet read the log or started a thread. */
        void onStorageOpened(RaftStorage storage) throws IOException;

        /** A log entry was applied; {@link #located()} does not contain its effects yet. */
        void onEntry(AppliedEntry entry);

        /** An applied entry caused events; {@link #located()} does not contain its effects yet. */
        void onEvents(List<EventRecord> events);

        /** {@link #located()} has reached this log index. */
        void onIndexApplied(long index);

        /** {@link #located()} contains this state. */
        void onStateApplied(RegistryState state);

        /** This node becomes the leader, and has not yet written or sent anything in its term. */
        void onElected();

        /** This node was elected and has applied all entries of earlier terms. */
        void onLeaderReady();

        /** This node is no longer the leader. */
        void onLeadershipLost();

        /** Another node is the leader, or none is. */
        void onLeaderChanged();

        /** The members of the group or their addresses changed. */
        void onMembersChanged();

        /** Ratis could not write the log. */
        void onLogFailed(Throwable cause);

        /** This node is no longer a member. */
        void onRemoved();

        /** The Raft server has stopped. */
        void onShutdown();
    }

    private final String clusterId;
    private final String groupId;
    private final SnapshotStore snapshots;
    private final DamagedEntryPolicy damagedCopies;
    private final DefectLog defects = new DefectLog(System::nanoTime);
    private final Fatal fatal;
    private final Listener listener;
    private final RaftMetrics metrics;
    private final AtomicLong appliedBytes = new AtomicLong();
    private final StateHashHistory hashHistory = new StateHashHistory();
    private volatile StateAtLogPosition located;

    /** Creates a state machine that starts with the state of the newest snapshot on disk, if there is one. */
    public RegistryStateMachine(
            String clusterId,
            String groupId,
            SnapshotStore snapshots,
            Optional<StateAtLogPosition> stored,
            DamagedEntryPolicy damagedCopies,
            Fatal fatal,
            RaftMetrics metrics,
            Listener listener) {
        this.clusterId = clusterId;
        this.groupId = groupId;
        this.snapshots = snapshots;
        this.located = stored.orElse(located(RegistryState.empty(), TermIndex.INITIAL_VALUE));
        this.damagedCopies = damagedCopies;
        this.fatal = fatal;
        this.metrics = metrics;
        this.listener = listener;
    }

    private static StateAtLogPosition located(RegistryState state, TermIndex position) {
        return new StateAtLogPosition(state, position.getTerm(), position.getIndex());
    }

    /** The newest state and its position in the log. */
    public StateAtLogPosition located() {
        return located;
    }

    /** The position of the newest state in the log. */
    public TermIndex position() {
        return SnapshotStore.lastEntryOf(located);
    }

    /** The recorded state hashes and the hash of the current state, by ascending log index. */
    public List<StateHashAt> stateHashes() {
        List<StateHashAt> hashes = new ArrayList<>(hashHistory.hashes());
        StateAtLogPosition now = located;
        if (now.index() > 0
                && (hashes.isEmpty() || hashes.get(hashes.size() - 1).index() < now.index())) {
            hashes.add(new StateHashAt(now.index(), now.state().contentHash()));
        }
        return hashes;
    }

    /** The total size of the entries that this process has applied. */
    long appliedBytes() {
        return appliedBytes.get();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId raftGroupId, RaftStorage storage) throws IOException {
        super.initialize(server, raftGroupId, storage);
        listener.onStorageOpened(storage);
        getLifeCycle().startAndTransition(() -> restore(located));
    }

    /**
     * Called by Ratis before it installs a snapshot. Ratis requires the state PAUSED when it calls
     * {@link #reinitialize}, but the implementation in the base class does not change to it.
     */
    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        try {
            snapshots.beginInstall();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(() -> restore(snapshots.endInstall()));
        listener.onStateApplied(located.state());
    }

    private void restore(StateAtLogPosition restored) {
        hashHistory.clear();
        located = restored;
        setLastAppliedTermIndex(SnapshotStore.lastEntryOf(restored));
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    /** Returns the index of the newest snapshot. Writes none, because {@code SnapshotWriter} does that. */
    @Override
    public long takeSnapshot() {
        long index = snapshots.latestIndex();
        return index > 0 ? index : -1;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext.Builder transaction =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        if (request.getMessage() instanceof Batch batch) {
            return transaction.setStateMachineContext(batch).build();
        }
        TransactionContext rejected = transaction.build();
        // The exception is not thrown, because Ratis then blocks a retry of the request for a minute.
        rejected.setException(new StateMachineException("writes enter through the client port of a node"));
        return rejected;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        if (transaction.getStateMachineContext() instanceof Batch batch) {
            batch.markAppended();
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        Batch batch = transaction.getStateMachineContext() instanceof Batch ours ? ours : null;
        long started = System.nanoTime();
        try {
            apply(entry, batch);
            metrics.onApplied(System.nanoTime() - started);
        } catch (Throwable defect) {
            fatal.end(Fatal.Cause.DEFECT, "log entry " + entry.getIndex() + " could not be applied: " + defect, defect);
        }
        return DONE;
    }

    private void apply(LogEntryProto entry, @Nullable Batch batch) {
        TermIndex position = TermIndex.valueOf(entry);
        byte[] bytes = entry.getStateMachineLogEntry().getLogData().toByteArray();
        appliedBytes.addAndGet(bytes.length);
        EntryOutcome outcomes;
        try {
            outcomes = EntryOutcome.of(
                    located.state(), EntryCodec.locateCommands(clusterId, groupId, ByteBuffer.wrap(bytes)));
        } catch (MalformedEntryException | IOException e) {
            damagedCopies.onUnreadable(entry, String.valueOf(e.getMessage()), () -> skip(position, batch));
            return;
        } catch (UnsupportedFeatureLevelException e) {
            String message = "the cluster has reached feature level " + e.level() + ", this version knows "
                    + Limits.FEATURE_LEVEL + ": install the version that the other nodes run";
            fatal.end(Fatal.Cause.FEATURE_LEVEL, message, e);
            return;
        }
        outcomes.defects().forEach(defect -> defects.add(position.getIndex(), defect));
        RegistryState state = outcomes.state();
        listener.onEntry(new AppliedEntry(
                position.getIndex(),
                UnsafeByteOperations.unsafeWrap(bytes),
                located.state().chain(),
                state.revision(),
                state.chain()));
        listener.onEvents(outcomes.events());
        publish(state, position);
        if (batch != null) {
            batch.complete(outcomes);
        }
        listener.onStateApplied(state);
    }

    private void skip(TermIndex position, @Nullable Batch batch) {
        publish(located.state(), position);
        if (batch != null) {
            batch.fail(ReplicaException.of(
                    Reason.REASON_UNKNOWN_OUTCOME,
                    "the log entry of the write was unreadable: it may have been executed from another copy;"
                            + " read before you repeat it, or send it again in its session"));
        }
    }

    private void publish(RegistryState state, TermIndex position) {
        located = located(state, position);
        hashHistory.record(position.getIndex(), state);
        updateLastAppliedTermIndex(position);
        listener.onIndexApplied(position.getIndex());
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        TermIndex position = TermIndex.valueOf(term, index);
        // For the configuration entries of an installed snapshot, Ratis passes term 0 and index 0.
        if (position.compareTo(position()) > 0) {
            publish(located.state(), position);
        }
    }

    @Override
    public void notifyLeaderReady() {
        listener.onLeaderReady();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        listener.onLeadershipLost();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
        if (newLeader.equals(member.getPeerId())) {
            listener.onElected();
        }
        listener.onLeaderChanged();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        listener.onMembersChanged();
        listener.onLeaderChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        listener.onLogFailed(cause);
    }

    @Override
    public void notifyGroupRemove() {
        listener.onRemoved();
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (allServer) {
            listener.onShutdown();
        } else {
            // This node was a candidate, and the other members or its own log say that it is not a member.
            listener.onRemoved();
        }
    }
}
