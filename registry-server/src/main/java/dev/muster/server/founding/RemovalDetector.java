// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.founding;

import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.server.replica.Peer;
import dev.muster.server.storage.Identity;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Detects that this node is no longer a member of the cluster: an operator removed it, or it runs on an old disk that
 * was replaced by another one. The leader sends no messages to such a node, so the node has to ask the others.
 * Thread-safe; no method blocks.
 */
public final class RemovalDetector {
    private final Identity identity;
    private final List<Peer> configured;
    private final PeerDiscovery discovery;
    private final Supplier<List<Peer>> members;
    private final Consumer<String> onRemoved;

    /**
     * Creates a detector for this node.
     *
     * @param configured the nodes to ask besides the members; this node may be among them
     * @param members returns the members that the log of this node names
     * @param onRemoved receives a message for the operator when this node is no longer a member
     */
    public RemovalDetector(
            Identity identity,
            List<Peer> configured,
            PeerDiscovery discovery,
            Supplier<List<Peer>> members,
            Consumer<String> onRemoved) {
        this.identity = identity;
        this.configured = List.copyOf(configured);
        this.discovery = discovery;
        this.members = members;
        this.onRemoved = onRemoved;
    }

    /** Asks each of the other nodes once. The caller repeats this while the node knows no leader. */
    public void check() {
        IdentifyRequest request = IdentifyRequest.newBuilder()
                .setClusterName(identity.clusterName())
                .setNode(identity.node())
                .setStorageId(identity.storageId())
                .build();
        // Ask the members too, because all configured nodes may have been replaced since this node started.
        Stream.concat(configured.stream(), members.get().stream())
                .filter(peer -> !peer.node().equals(identity.node()))
                .map(Peer::clientAddress)
                .distinct()
                .forEach(address -> {
                    var _ = discovery.identify(address, request).thenAccept(this::examine);
                });
    }

    private void examine(IdentifyResponse answer) {
        if (!answer.getLeads() || !answer.getClusterId().equals(identity.clusterId())) {
            return;
        }
        boolean member = answer.getMembersList().stream()
                .anyMatch(peer -> peer.getStorageId().equals(identity.storageId()));
        if (member) {
            return;
        }
        answer.getMembersList().stream()
                .filter(peer -> peer.getNode().equals(identity.node()))
                .findFirst()
                .ifPresentOrElse(
                        other -> onRemoved.accept(
                                "the cluster has replaced this disk (storage id " + identity.storageId() + ") of node "
                                        + identity.node() + " by another one (" + other.getStorageId() + ")"),
                        this::examineRemoval);
    }

    /**
     * Reports a removal only if the log of this node confirms it. A partitioned former leader may not know yet that
     * this node was added.
     */
    private void examineRemoval() {
        boolean member =
                members.get().stream().anyMatch(peer -> peer.storageId().equals(identity.storageId()));
        if (!member) {
            onRemoved.accept("the cluster has removed node " + identity.node());
        }
    }
}
