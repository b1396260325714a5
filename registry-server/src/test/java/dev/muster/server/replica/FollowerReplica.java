// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.RegistryState;
import dev.muster.internal.v1.Command;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.v1.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A follower of a {@link SingleReplica}. A test can pause its replication and change the leader that it knows. */
public final class FollowerReplica implements Replica {
    private record Waiter(long revision, CompletableFuture<Void> reached) {}

    private final String node;
    private final SingleReplica leader;
    private final List<ReplicaListener> listeners = new CopyOnWriteArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private volatile RegistryState state;
    private volatile Leadership leadership;
    private volatile boolean behind;
    private volatile Runnable afterRead = () -> {};

    /** Starts a follower of this leader; {@code leaderAddress} is the client port of the leader. */
    public FollowerReplica(String node, SingleReplica leader, String leaderAddress) {
        this.node = node;
        this.leader = leader;
        this.state = leader.state();
        this.leadership = new Leadership(false, 1, leader.node(), leaderAddress);
        leader.addListener(new ReplicaListener() {
            @Override
            public void onApplied(RegistryState applied) {
                if (!behind) {
                    apply(applied);
                }
            }
        });
    }

    /** Pauses replication: this node applies no new state until {@link #catchUp}. */
    public void stayBehind() {
        behind = true;
    }

    /** Applies the current state of the leader and resumes replication. */
    public void catchUp() {
        behind = false;
        apply(leader.state());
    }

    /** Sets the leadership that this node knows. */
    public void know(Leadership now) {
        leadership = now;
        listeners.forEach(listener -> listener.onLeadership(now));
    }

    @Override
    public String node() {
        return node;
    }

    /** Runs the task after each read of the state, to simulate concurrent changes between two reads. */
    public void afterEachRead(Runnable task) {
        afterRead = task;
    }

    @Override
    public RegistryState state() {
        RegistryState read = state;
        afterRead.run();
        return read;
    }

    @Override
    public StateAtLogPosition located() {
        return new StateAtLogPosition(state, leadership.term(), state.revision());
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public CompletableFuture<Result> submit(Command command) {
        return CompletableFuture.failedFuture(ReplicaException.notLeader(node, leadership.leaderAddress()));
    }

    @Override
    public CompletableFuture<Void> linearize() {
        return confirmLeadership();
    }

    @Override
    public CompletableFuture<Void> confirmLeadership() {
        return CompletableFuture.failedFuture(ReplicaException.notLeader(node, leadership.leaderAddress()));
    }

    @Override
    public synchronized CompletableFuture<Void> awaitRevision(long revision) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        if (state.revision() >= revision) {
            reached.complete(null);
        } else {
            waiters.add(new Waiter(revision, reached));
        }
        return reached;
    }

    @Override
    public void addListener(ReplicaListener listener) {
        listeners.add(listener);
    }

    @Override
    public Progress progress() {
        return leader.progress();
    }

    @Override
    public List<Peer> members() {
        return List.of(leader.members().get(0), new Peer(node, "disk-2", "", ""));
    }

    @Override
    public CompletableFuture<List<Peer>> answeringMembers() {
        return CompletableFuture.failedFuture(ReplicaException.notLeader(node, leadership.leaderAddress()));
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<Peer> expected, List<Peer> target) {
        return CompletableFuture.failedFuture(ReplicaException.notLeader(node, leadership.leaderAddress()));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String to, StepDownReason reason) {
        return CompletableFuture.failedFuture(ReplicaException.notLeader(node, leadership.leaderAddress()));
    }

    @Override
    public CompletableFuture<SnapshotTaken> takeSnapshot() {
        return CompletableFuture.completedFuture(new SnapshotTaken(1, state.revision(), 1));
    }

    @Override
    public void close() {}

    private synchronized void apply(RegistryState applied) {
        state = applied;
        for (Waiter waiter : List.copyOf(waiters)) {
            if (applied.revision() >= waiter.revision()) {
                waiters.remove(waiter);
                waiter.reached().complete(null);
            }
        }
        listeners.forEach(listener -> listener.onApplied(applied));
    }
}
