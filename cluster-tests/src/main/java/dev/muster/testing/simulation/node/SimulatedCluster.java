// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.node;

import dev.muster.core.RegistryState;
import dev.muster.internal.v1.Settings;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.log.Backup;
import dev.muster.testing.simulation.log.SimulatedLog;
import dev.muster.testing.simulation.log.SimulatedReplica;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A cluster of simulated nodes. Its processes run from its creation on, and elect a leader within about a second of virtual time. A
 * cluster that is restored or founded anew is another object; the processes at its addresses must have ended. Not thread-safe.
 */
public final class SimulatedCluster {
    /**
     * The place of a node.
     *
     * @param name the name of the node and of its machine
     * @param address its client port, as host:port
     */
    public record Member(String name, String address) {}

    private final SimulatedLog log;
    private final List<SimulatedNode> nodes;

    private SimulatedCluster(Scheduler scheduler, SimulatedNetwork network, List<Peer> peers, SimulatedLog log) {
        this.log = log;
        this.nodes = peers.stream()
                .map(peer -> new SimulatedNode(scheduler, network, log, peer))
                .toList();
    }

    /** Founds a cluster without content, of three or more members. */
    public static SimulatedCluster found(
            Scheduler scheduler, SimulatedNetwork network, List<Member> members, int featureLevel) {
        return found(scheduler, network, members, featureLevel, SimulatedLog.WITHOUT_BUDGET);
    }

    /** Founds a cluster with these settings. */
    public static SimulatedCluster found(
            Scheduler scheduler, SimulatedNetwork network, List<Member> members, int featureLevel, Settings settings) {
        List<Peer> peers = peers(members);
        return new SimulatedCluster(
                scheduler, network, peers, SimulatedLog.empty(scheduler, network, peers, featureLevel, settings));
    }

    /** Founds a cluster from a backup, at the feature level of the backup. */
    public static SimulatedCluster restore(
            Scheduler scheduler, SimulatedNetwork network, List<Member> members, Backup backup) {
        List<Peer> peers = peers(members);
        return new SimulatedCluster(
                scheduler, network, peers, SimulatedLog.restored(scheduler, network, peers, backup));
    }

    private static List<Peer> peers(List<Member> members) {
        return members.stream()
                .map(member -> new Peer(member.name(), "disk-" + member.name(), "", member.address()))
                .toList();
    }

    /** The nodes, in the order of the members. */
    public List<SimulatedNode> nodes() {
        return nodes;
    }

    /** The node that leads the newest term, of those that consider themselves the leader. It may be paused or cut off. */
    public Optional<SimulatedNode> leader() {
        return nodes.stream()
                .filter(node ->
                        !node.host().isKilled() && node.replica().leadership().leads())
                .max(Comparator.comparingLong(
                        node -> node.replica().leadership().term()));
    }

    /** Whether all nodes serve. */
    public boolean isReady() {
        return nodes.stream().allMatch(SimulatedNode::isReady);
    }

    /** Lets the leader transfer its leadership to another node. Has no effect without a leader. */
    public void transferLeadership() {
        leader().ifPresent(node -> {
            SimulatedReplica replica = node.replica();
            node.host().execute(() -> {
                var _ = replica.transferLeadership("");
            });
        });
    }

    /** Lets the followers of this node elect at once, if they do not reach it. */
    public void noticeLostHost(SimulatedNode node) {
        log.noticeLostHost(node.name());
    }

    /** Lets each node take a snapshot. A node that lacks entries then receives the snapshot of the leader. */
    public void takeSnapshot() {
        nodes.forEach(SimulatedNode::takeSnapshot);
    }

    /** Ends all processes as a crash does. */
    public void kill() {
        nodes.forEach(SimulatedNode::kill);
    }

    /** The id of this cluster. */
    public String clusterId() {
        return log.clusterId();
    }

    /** Whether a leader has begun the epoch. Before that, the committed state is empty or that of the backup. */
    public boolean hasBegun() {
        return committedState().clusterId().equals(clusterId());
    }

    /** Returns a backup of the committed state. The epoch must have {@link #hasBegun begun}. */
    public Backup backup() {
        return log.backup();
    }

    /** The state after all entries that are committed, whether or not a node has applied them. */
    public RegistryState committedState() {
        return log.committedState();
    }

    /** Tells the listener of each entry, its events and the new state at the moment of the commit, once. */
    public void addCommitListener(ReplicaListener listener) {
        log.addCommitListener(listener);
    }

    /** Runs the listener whenever a majority has returned from a common restart. */
    public void onMajorityRestart(Runnable listener) {
        log.onMajorityRestart(listener);
    }

    /** Fails with an AssertionError unless each node has the hashes of the committed state at its own log index. */
    public void checkStateHashes() {
        nodes.forEach(node -> log.checkStateHash(node.replica()));
    }
}
