// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Administration of a cluster: the state of its nodes, and operator commands. Thread-safe.
 *
 * <p>All methods block, at most for the request timeout, and throw a {@link MusterException} if the request is refused
 * or not answered. Methods that return a list of {@link NodeAnswer} query all nodes in parallel and report the failure
 * of a node in its entry instead of throwing.
 */
public interface ClusterAdmin {
    /** Returns the status of the node at each endpoint of this client, in the order of the endpoints. */
    List<NodeAnswer<NodeStatus>> status();

    /** Returns the status of the nodes at the given endpoints, each {@code host:port}, in that order. */
    default List<NodeAnswer<NodeStatus>> status(List<String> endpoints) {
        return endpoints.stream()
                .map(endpoint -> {
                    try {
                        return NodeAnswer.of(endpoint, status(endpoint));
                    } catch (MusterException e) {
                        return NodeAnswer.<NodeStatus>failed(endpoint, e);
                    }
                })
                .toList();
    }

    /**
     * Returns the status of the node at one endpoint, {@code host:port}.
     *
     * @throws MusterException if the node does not answer
     */
    NodeStatus status(String endpoint);

    /**
     * Returns how recent a backup must be to contain every change of keyspaces and of the feature level, as known to any one node. Needs
     * no permission. Empty if the node does not report this.
     */
    default Optional<BackupNeed> backupNeed() {
        return Optional.empty();
    }

    /** Like {@link #backupNeed()}, but asks the node at one endpoint, {@code host:port}. */
    default Optional<BackupNeed> backupNeed(String endpoint) {
        return Optional.empty();
    }

    /**
     * Like {@link #backupNeed()}, but also returns how recent a backup must be to contain every change of roles, principals and
     * credentials.
     */
    default Optional<BackupNeeds> backupNeeds() {
        return backupNeed().map(need -> new BackupNeeds(need, Optional.empty()));
    }

    /** Like {@link #backupNeeds()}, but asks the node at one endpoint, {@code host:port}. */
    default Optional<BackupNeeds> backupNeeds(String endpoint) {
        return backupNeed(endpoint).map(need -> new BackupNeeds(need, Optional.empty()));
    }

    /** Returns the members of the cluster, as known to any one node. */
    List<Member> members();

    /**
     * Allows a new node to join the cluster, and returns its progress immediately. The permission expires after 30
     * seconds: repeat the call until the result is {@link JoinStep#MEMBER}.
     *
     * @throws MusterException with {@link MusterException.Reason#CONFLICT} if the members that answer would not be a
     *     majority afterwards; with fate {@link MusterException.Fate#UNKNOWN} the call may have taken effect
     */
    JoinStep addMember(String node);

    /**
     * Like {@link #addMember}, but the member {@code replaced} leaves the cluster in the same step in which the node
     * joins.
     */
    JoinStep replaceMember(String replaced, String node);

    /**
     * Removes a member, whether it runs or is lost. Returns when the other members continue without it, and immediately
     * if there is no member of that name.
     *
     * @throws MusterException with {@link MusterException.Reason#CONFLICT} if the members that answer would not be a
     *     majority afterwards; with fate {@link MusterException.Fate#UNKNOWN} the call may have taken effect
     */
    void removeMember(String node);

    /** Transfers leadership to any other node, and returns the name of the new leader when it leads. */
    default String transferLeadership() {
        return transferLeadership("");
    }

    /**
     * Transfers leadership to a node, and returns the name of the new leader when it leads.
     *
     * @param node the name of the node; empty for any other than the current leader
     */
    String transferLeadership(String node);

    /**
     * Completes an upgrade: raises the feature level of the cluster to the highest level that the leader supports, and
     * returns the active level. From then on nodes of older releases cannot take part.
     *
     * @throws MusterException with {@link MusterException.Reason#UNSUPPORTED} unless every member answers and supports
     *     the level; with fate {@link MusterException.Fate#UNKNOWN} the level may have been raised
     */
    int finishUpgrade();

    /** Returns the memory quota, its use, and the largest services. */
    MemoryQuota quota();

    /**
     * Sets the memory quota, and returns it.
     *
     * @param bytes from 1 MiB to a third of the smallest heap of the members; 0 for the default, a quarter of that heap
     */
    MemoryQuota setQuota(long bytes);

    /** Returns the memory quota with its use by kind, namespace and principal. */
    MemoryUse memoryUse();

    /**
     * Limits the memory of the instances of a namespace, and returns how many bytes they take now.
     *
     * @param bytes at least 64 KiB; 0 removes the quota of the namespace
     */
    long setNamespaceQuota(String namespace, long bytes);

    /** Lists the leases of all callers, the oldest first. The stream reads one page at a time. */
    Stream<LeaseStatus> leases();

    /**
     * Renews a lease once, also that of a session of another process.
     *
     * @return the number of instances under the lease; empty if the lease has ended
     * @throws MusterException with {@link MusterException.Reason#LEASE_UNKNOWN} if the lease belongs to another principal
     */
    OptionalInt renewLease(long lease);

    /**
     * Makes the node at an endpoint write a snapshot. Returns when the snapshot is durable and the node has read it
     * back successfully.
     */
    TakenSnapshot takeSnapshot(String endpoint);

    /**
     * Returns the state hash of the node at each endpoint of this client, in the order of the endpoints. Nodes at equal
     * positions have equal hashes.
     */
    List<NodeAnswer<StateHash>> stateHashes();

    /** Returns the state hash of the node at one endpoint, {@code host:port}. */
    StateHash stateHash(String endpoint);
}
