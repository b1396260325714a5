// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.CommandResult;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.leadership.Evidence;
import dev.muster.server.leadership.Fitness;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.v1.Result;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated state machine on one node, and the only way to change the registry.
 *
 * <p>Readers use {@link #state()} without a lock. Writers {@link #submit} a command to the replica of the leader.
 * Before the future completes, the command is durable on a majority and visible in the leader's {@link #state()}.
 * Thread-safe; no method blocks. Futures fail with a {@link ReplicaException}.
 */
public interface Replica extends AutoCloseable {
    /** The name of this node. */
    String node();

    /** The newest applied state. One volatile read. */
    RegistryState state();

    /** The validation rules for requests at the active feature level. */
    default Validation rules() {
        return Validation.forFeatureLevel(Math.max(state().featureLevel(), FeatureLevels.FLOOR));
    }

    /** Why this node serves no client at the feature level of its state; empty from {@link FeatureLevels#FLOOR} on, and without a state. */
    default Optional<String> belowFloor() {
        int level = state().featureLevel();
        return level == 0 || level >= FeatureLevels.FLOOR
                ? Optional.empty()
                : Optional.of("its state has feature level " + level + " (expected: " + FeatureLevels.FLOOR
                        + "); the cluster raises the level when a majority of the nodes runs this release");
    }

    /** The newest applied state with its position in the log. One volatile read. */
    StateAtLogPosition located();

    /** The leader, as this node knows it. One volatile read. */
    Leadership leadership();

    /**
     * Whether this node has won an election, even if it does not serve writes yet. Followers learn of the new leader,
     * and forward calls to it, before it serves writes.
     */
    default boolean isElected() {
        return leadership().leader().equals(node());
    }

    /**
     * The reason why this node is not ready to serve; empty if it is ready. Ready are a leader that a majority
     * confirms, and a follower that has contact with the leader and has caught up with it.
     */
    default Optional<String> notReady() {
        String leader = leadership().leader();
        boolean follows = !leader.isEmpty() && !leader.equals(node());
        return leadership().leads() || follows ? Optional.empty() : Optional.of("no leader is known");
    }

    /**
     * Appends the command to the Raft log. Completes when the command is durable on a majority and applied on this
     * node. If the registry rejects the command, the future completes normally with a result that contains an error.
     *
     * <p>The replica sets the time in the stamp of the command. It also sets the term, unless the caller has set it. A
     * command with a term is rejected when it is applied in another term.
     *
     * <p>Commands of one calling thread enter the log in the order of the calls.
     *
     * <p>Fails with NOT_LEADER, UNAVAILABLE or LIMIT if the command certainly was not and will not be executed, and
     * with UNKNOWN_OUTCOME otherwise.
     */
    CompletableFuture<Result> submit(Command command);

    /**
     * Like {@link #submit} for several commands. They enter the log in this order, in one log entry if possible. The
     * results may be encoded, so that a reply needs no conversion.
     */
    default List<CompletableFuture<CommandResult>> submitAll(List<Command> commands) {
        return commands.stream()
                .map(command -> submit(command).thenApply(CommandResult::of))
                .toList();
    }

    /**
     * Runs a read barrier. Completes when {@link #state()} contains every write that any node acknowledged or showed to
     * a reader before this call: everything that was committed then is applied here, and {@link #confirmLeadership
     * leadership is confirmed}. Fails like {@link #confirmLeadership}.
     */
    CompletableFuture<Void> linearize();

    /**
     * Completes when a majority has confirmed, after this call, that this node is still the leader. Concurrent calls
     * share one round of messages. Fails with NOT_LEADER or UNAVAILABLE.
     */
    CompletableFuture<Void> confirmLeadership();

    /**
     * Whether messages between the leader and its followers arrive slowly, as on a low-bandwidth link with full queues.
     */
    default boolean isCongested() {
        return false;
    }

    /** Whether this node leads, and congestion delays {@link #confirmLeadership} by more than an election timeout. */
    default boolean confirmsLate() {
        return false;
    }

    /**
     * Completes when {@link #state()} is at or above the revision. There is no timeout: the caller completes or cancels
     * the future to end the wait, and the replica then releases it.
     */
    CompletableFuture<Void> awaitRevision(long revision);

    /** Adds a listener. It cannot be removed. */
    void addListener(ReplicaListener listener);

    /** The log indexes of this node, for status displays. */
    Progress progress();

    /** The members of the cluster, ordered by name. */
    List<Peer> members();

    /**
     * Asks all members whether they follow this node. Only the leader can do this. Completes with the members that do,
     * this node included; if a member does not answer, after an election timeout.
     */
    CompletableFuture<List<Peer>> answeringMembers();

    /**
     * Replaces the members of the cluster. Only the leader can do this. New members catch up before they vote.
     * Completes when the change is committed. Fails without any change if {@code expected} are no longer the members,
     * or an earlier change is not committed.
     */
    CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target);

    /**
     * Transfers leadership to the named node, or to the fittest other node if the name is empty. Completes when that node
     * leads.
     */
    CompletableFuture<Void> transferLeadership(String node, StepDownReason reason);

    /** Transfers leadership because an operator asks for it. */
    default CompletableFuture<Void> transferLeadership(String node) {
        return transferLeadership(node, StepDownReason.OPERATOR);
    }

    /**
     * Reports the newest result of a fault detector; the evidence is empty if this node does not have the fault. A
     * leader may step down as a result. A replica without other members does nothing.
     */
    default void observe(StepDownReason fault, Optional<Evidence> evidence) {}

    /** Whether this node is fit to lead, and why not. */
    default Fitness fitness() {
        return Fitness.FIT;
    }

    /**
     * Passes the complaint to the listeners of the other members, without their client ports. The message may be lost. A
     * replica without other members does nothing.
     */
    default void tellMembers(PortComplaint complaint) {}

    /** Passes the notice to the listeners of the other members, like {@link #tellMembers(PortComplaint)}. */
    default void tellMembers(RestartNotice notice) {}

    /** The newest term that was on the disk when this process started; 0 if the node had no data. */
    default long termAtStart() {
        return 0;
    }

    /** Writes a snapshot. Completes when the snapshot is durable and has been verified by reading it back. */
    CompletableFuture<SnapshotTaken> takeSnapshot();

    /** Transfers leadership if this node is the leader, marks the data folder as cleanly closed and stops. */
    @Override
    void close();

    /**
     * Log indexes of a node.
     *
     * @param appliedIndex the last applied entry
     * @param commitIndex the last entry that this node knows to be committed
     * @param snapshotIndex the last entry that the newest durable snapshot covers; 0 without a snapshot
     */
    record Progress(long appliedIndex, long commitIndex, long snapshotIndex) {}

    /**
     * A durable snapshot.
     *
     * @param index the last log entry that it covers
     * @param revision the revision of its state
     * @param bytes the size of its file
     */
    record SnapshotTaken(long index, long revision, long bytes) {}
}
