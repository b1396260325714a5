// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.metrics.Probes;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.storage.Identity;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The probes of a node.
 *
 * <p>A node is ready in the same cases as in {@code muster status}, with one exception: the nodes of a new cluster are ready
 * before the first election. Kubernetes may start a node only when the one before is ready, and may publish addresses of
 * ready nodes only, but all nodes have to meet to found the cluster. As soon as the cluster has committed anything, the
 * exception ends: a rolling update must wait until a restarted node has caught up. It does not apply to a node without peers.
 */
public final class NodeProbes implements Probes {
    private final NodeHealth health;
    private final boolean hasPeers;
    private final Supplier<Identity> identity;
    private final Supplier<Optional<Replica>> replica;

    /**
     * Creates the probes.
     *
     * @param hasPeers whether the configuration of the node names other nodes
     * @param replica returns an empty value until the replica of the node has started
     */
    public NodeProbes(
            NodeHealth health, boolean hasPeers, Supplier<Identity> identity, Supplier<Optional<Replica>> replica) {
        this.health = health;
        this.hasPeers = hasPeers;
        this.identity = identity;
        this.replica = replica;
    }

    /** A node that cannot go on ends by itself, so the answer is all there is to check. */
    @Override
    public List<Check> live() {
        return List.of(new Check("process", true, "the node answers"));
    }

    @Override
    public List<Check> ready() {
        String degraded = health.degradedBecause();
        return List.of(
                replica.get().map(this::cluster).orElseGet(this::clusterBeforeStart),
                new Check(
                        "health", degraded.isEmpty(), degraded.isEmpty() ? "the disk and the network work" : degraded));
    }

    private Check clusterBeforeStart() {
        boolean isNew = hasPeers && identity.get().phase() == Identity.Phase.FORMATTED;
        return new Check(
                "cluster", isNew, isNew ? "the node waits for its peers to found a cluster" : "the node is starting");
    }

    private Check cluster(Replica started) {
        if (hasPeers
                && identity.get().phase() == Identity.Phase.MEMBER
                && started.progress().commitIndex() == 0) {
            return new Check("cluster", true, "the new cluster has not elected a leader yet");
        }
        Leadership leadership = started.leadership();
        return health.notReady(started)
                .map(reason -> new Check("cluster", false, reason))
                .orElseGet(() -> new Check("cluster", true, "node " + leadership.leader() + " leads"));
    }
}
