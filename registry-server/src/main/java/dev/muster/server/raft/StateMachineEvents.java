// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.server.memory.HeapShortage;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.background.CheckTimer;
import dev.muster.server.raft.election.VoteTally;
import dev.muster.server.raft.leader.LeadershipTracker;
import dev.muster.server.raft.state.RegistryStateMachine;
import dev.muster.server.raft.state.StateWaiters;
import dev.muster.server.replica.AppliedEntry;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

/** Passes what the state machine observes to the components that react. Runs on threads of Ratis, and does not wait for other threads. */
record StateMachineEvents(
        ReplicaListeners listeners,
        StateWaiters waiters,
        LeadershipTracker leadership,
        Supplier<RaftServer.Division> division,
        VoteTally tally,
        CheckTimer checks,
        HeapShortage heapShortage,
        ReplicaFiles files,
        BackgroundTasks tasks,
        Fatal fatal)
        implements RegistryStateMachine.Listener {
    @Override
    public void onStorageOpened(RaftStorage storage) throws IOException {
        files.openVotes(storage);
    }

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
        waiters.onIndex(index);
        checks.checkSoon();
    }

    @Override
    public void onStateApplied(RegistryState state) {
        heapShortage.check(state.estimatedBytes());
        waiters.onState(state);
        listeners.onApplied(state);
    }

    @Override
    public void onElected() {
        RaftServer.Division self = division.get();
        long term = self.getInfo().getCurrentTerm();
        if (!tally.hasWon(self.getId(), term, self.getRaftConf())) {
            String problem = "Ratis has made this node the leader of term " + term + ", which it has not won";
            fatal.end(Fatal.Cause.DEFECT, problem, new IllegalStateException(problem));
        }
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
            files.copyMembers();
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
                "the cluster has removed node " + files.folder().identity().node()
                        + ", or has another disk under its name; "
                        + files.folder().readmissionInstructions(),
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
