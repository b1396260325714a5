// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.core.RegistryState;
import dev.muster.core.apply.CommandResult;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.log.GroupCommit;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListeners;
import dev.muster.server.replica.TermStart;
import dev.muster.v1.Result;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the leader and starts and ends the terms of this node. When Ratis reports this node as a ready leader,
 * {@link LeaderConfirmations} starts the term and {@link GroupCommit} opens for a single command, TermStarted. When that is
 * applied, and the further commands of {@link TermStart}, {@link #current()} reports {@code leads}, and other commands may enter.
 * When the leadership ends, group
 * commit closes, read barriers fail, and writes whose entry is already in the log end with an unknown outcome.
 *
 * <p>Thread-safe. All changes run on the leadership thread of the {@link BackgroundTasks}.
 */
public final class LeadershipTracker {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTracker.class);
    private static final long RETRY_MILLIS = 50;

    /** The components that a term starts and stops, and the sources of its first command. */
    public record Dependencies(
            LeaderConfirmations contact,
            GroupCommit groupCommit,
            Supplier<RegistryState> state,
            FailoverTimings failoverTimings) {}

    private final Peer self;
    private final RaftPeerId selfId;
    private final PeerAddresses addresses;
    private final Genesis genesis;
    private final BackgroundTasks tasks;
    private final Supplier<RaftServer.Division> division;
    private final Supplier<Dependencies> services;
    private final ReplicaListeners listeners;
    private volatile Leadership current = Leadership.unknown(0);

    /**
     * Creates a tracker. The suppliers may return their values only after the constructor of the replica has finished;
     * they are not called before the first event.
     */
    public LeadershipTracker(
            RaftGroupConfig config,
            RaftPeerId selfId,
            PeerAddresses addresses,
            BackgroundTasks tasks,
            ReplicaListeners listeners,
            Supplier<RaftServer.Division> division,
            Supplier<Dependencies> services) {
        this.self = config.self();
        this.genesis = config.genesis();
        this.selfId = selfId;
        this.addresses = addresses;
        this.tasks = tasks;
        this.listeners = listeners;
        this.division = division;
        this.services = services;
    }

    /** The leader, as this node knows it. */
    public Leadership current() {
        return current;
    }

    /** The error for requests that only the leader can execute. */
    public ReplicaException notLeaderError() {
        return ReplicaException.notLeader(self.node(), current.leads() ? "" : current.leaderAddress());
    }

    /** Called when this node was elected and has applied all entries of earlier terms. */
    public void onElected() {
        tasks.runLeadershipChange("the start of a term", this::startTerm);
    }

    /** Called when this node is no longer the leader. */
    public void onLeadershipLost() {
        current = Leadership.unknown(current.term());
        // Read now: when the task runs, this node may lead a later term.
        long term = info().getCurrentTerm();
        tasks.runLeadershipChange("the end of a term", () -> endTerm(term));
    }

    /** Called when another node has become the leader, or the leader has become unknown. */
    public void onLeaderChanged() {
        tasks.runLeadershipChange("the change of the leader", this::updateLeader);
    }

    /** Detects that a follower has lost contact with its leader. Ratis reports new leaders, but not the loss of one. */
    void detectLostLeader() {
        boolean knowsLeader = !current.leads() && !current.leader().isEmpty();
        if (knowsLeader && info().getLeaderId() == null) {
            onLeaderChanged();
        }
    }

    private void startTerm() {
        long term = info().getCurrentTerm();
        if (!info().isLeader()) {
            return;
        }
        services.get().contact().beginTerm(term);
        services.get().groupCommit().open(term);
        FailoverTimings timings = services.get().failoverTimings();
        Command started = TermStart.command(
                self.node(), genesis, services.get().state().get(), timings.silenceMillis(), timings.electionMillis());
        submit(term, started);
    }

    private void submit(long term, Command command) {
        var _ = services.get()
                .groupCommit()
                .submit(command)
                .thenApply(CommandResult::parsed)
                .whenComplete((result, failure) ->
                        tasks.runLeadershipChange("the start of a term", () -> onTermStarted(term, result, failure)));
    }

    private void onTermStarted(long term, @Nullable Result result, @Nullable Throwable failure) {
        boolean stillLeader = info().isLeader() && info().getCurrentTerm() == term;
        RegistryState state = services.get().state().get();
        Optional<Command> next = TermStart.next(self.node(), genesis, state);
        if (!stillLeader) {
            LOG.info("term {} ended before its first command was applied", term);
        } else if (isTermStarted(state, term) && next.isEmpty()) {
            services.get().failoverTimings().reset();
            publish(new Leadership(true, term, self.node(), self.clientAddress()));
        } else if (isTermStarted(state, term) && result != null && !result.hasError()) {
            submit(term, next.orElseThrow());
        } else {
            LOG.warn(
                    "the first command of term {} failed and will be tried again: {}",
                    term,
                    failure != null ? failure : result);
            tasks.scheduleLeadershipChange(RETRY_MILLIS, "the start of a term", this::startTerm);
        }
    }

    /**
     * Whether the first command of this term is applied. Compares the cluster id, too, because a state that was
     * restored from a backup of another cluster may have the same term number.
     */
    private boolean isTermStarted(RegistryState state, long term) {
        return state.term() == term && state.clusterId().equals(genesis.getClusterId());
    }

    private void endTerm(long term) {
        services.get().groupCommit().close(notLeaderError());
        services.get().contact().endTerm(term, notLeaderError());
        publish(Leadership.unknown(info().getCurrentTerm()));
        updateLeader();
    }

    private void updateLeader() {
        if (info().isLeader()) {
            if (!current.leads() && !current.leader().isEmpty()) {
                // The election was so quick that this node still names its predecessor.
                publish(Leadership.unknown(info().getCurrentTerm()));
            }
            return;
        }
        long term = info().getCurrentTerm();
        RaftPeerId leaderId = info().getLeaderId();
        RaftPeer leader = leaderId == null ? null : division.get().getRaftConf().getPeer(leaderId);
        if (leader == null || leaderId.equals(selfId)) {
            publish(Leadership.unknown(term));
        } else {
            Peer located = addresses.locate(leader);
            publish(new Leadership(false, term, located.node(), located.clientAddress()));
        }
    }

    private void publish(Leadership next) {
        if (!next.equals(current)) {
            current = next;
            LOG.info("{}", describe(next));
        }
        listeners.onLeadership(next);
    }

    private static String describe(Leadership leadership) {
        if (leadership.leads()) {
            return "this node leads term " + leadership.term();
        }
        return leadership.leader().isEmpty()
                ? "no leader is known in term " + leadership.term()
                : "node " + leadership.leader() + " leads term " + leadership.term();
    }

    private DivisionInfo info() {
        return division.get().getInfo();
    }
}
