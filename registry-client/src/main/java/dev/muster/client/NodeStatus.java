// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The status of one node. Immutable.
 *
 * @param position the position up to which the node has applied the history
 * @param age how old the node's state may be; {@link java.time.temporal.ChronoUnit#FOREVER} if the node does not know
 * @param clusterId the id of the cluster
 * @param node the name of the node
 * @param storageId the identity of the node's data directory
 * @param role the role of the node in the cluster
 * @param term the Raft term of the node
 * @param leader the name of the leader; empty if unknown
 * @param leaderAddress the client port of the leader; empty if unknown
 * @param ready whether the node serves clients
 * @param grey why clients should prefer other nodes; empty if the node is healthy
 * @param diskTime how long the disk takes for a small durable write; zero while unknown
 * @param appliedIndex the last log index that the node has applied
 * @param commitIndex the last log index that the node knows to be committed
 * @param snapshotIndex the log index of the newest durable snapshot; 0 for none
 * @param services count of services in the state
 * @param instances count of instances in the state
 * @param leases count of leases in the state
 * @param sessions count of sessions in the state
 * @param watches count of views that the node feeds
 * @param heldLeases count of leases that have expired but are held by an expiry budget
 * @param uptime the time since the node started
 * @param version the release of the node
 * @param featureLevel the active feature level of the cluster, as of the node's applied index
 * @param supportedFeatureLevel the highest feature level that the release of the node supports
 * @param notReady why the node does not serve, worded to follow its name; empty if it serves or gives no reason
 * @param unreachablePorts ports of other members that this node cannot reach
 * @param warnings warnings for the operator that do not stop the node from serving, one sentence each
 * @param members the members of the cluster as known to this node; empty if it does not report them
 */
public record NodeStatus(
        Position position,
        Duration age,
        String clusterId,
        String node,
        String storageId,
        NodeRole role,
        long term,
        String leader,
        String leaderAddress,
        boolean ready,
        String grey,
        Duration diskTime,
        long appliedIndex,
        long commitIndex,
        long snapshotIndex,
        long services,
        long instances,
        long leases,
        long sessions,
        long watches,
        long heldLeases,
        Duration uptime,
        String version,
        int featureLevel,
        int supportedFeatureLevel,
        String notReady,
        List<UnreachablePort> unreachablePorts,
        List<String> warnings,
        List<Member> members) {
    /** Copies the lists. */
    public NodeStatus {
        unreachablePorts = List.copyOf(unreachablePorts);
        warnings = List.copyOf(warnings);
        members = List.copyOf(members);
    }

    /** Returns the {@link #age}; empty if the node does not know it. */
    public Optional<Duration> knownAge() {
        return AgeConverter.known(age);
    }
}
