// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.standby;

import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.server.founding.PeerDiscovery;
import dev.muster.server.replica.Peer;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.server.storage.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether the standby site has replaced the cluster of this node. The knowledge is stored in the data folder, and
 * exchanged with the other members, so that one node that has seen the successor is enough. It is not written to the log,
 * because a site that returns may have no majority. Thread-safe.
 */
public final class TakeoverRecord {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverRecord.class);

    /**
     * The maximum length of a finding, the text that describes a takeover, when it is received from another node. A
     * finding only names a node and two epochs.
     */
    private static final int MAX_FINDING_CHARS = 1_000;

    private final DataFolder folder;
    private final PeerDiscovery discovery;
    private final CompletableFuture<String> finding = new CompletableFuture<>();

    /** The other members that are known to have learned of the takeover. */
    private final Set<String> informed = ConcurrentHashMap.newKeySet();

    /** Creates the record, and loads the description of a takeover from the data folder if one is stored there. */
    public TakeoverRecord(DataFolder folder, PeerDiscovery discovery) {
        this.folder = folder;
        this.discovery = discovery;
        folder.replacedMark().ifPresent(finding::complete);
    }

    /**
     * Returns the description of the takeover, which names the node that was seen to serve the new cluster; empty as long as this node
     * knows of no takeover.
     */
    public Optional<String> finding() {
        return Optional.ofNullable(finding.getNow(null));
    }

    /** Completes with the finding, the text that describes the takeover, as soon as this node has one. */
    CompletableFuture<String> found() {
        return finding.copy();
    }

    /**
     * Stores this description of a takeover, unless a takeover is already known. Blocks until the description is
     * durable.
     */
    synchronized void learn(String text) {
        if (finding.isDone()) {
            return;
        }
        try {
            folder.markReplaced(text);
        } catch (StorageException e) {
            LOG.error("{}; this node ends all the same, but its next start has to ask again", e.getMessage());
        }
        finding.complete(text);
    }

    /** Learns of a takeover from the request of another member, if the request reports one. */
    public void hear(IdentifyRequest request) {
        hear(request.getNode(), request.getClusterId(), request.getReplaced());
    }

    private void hear(String node, String clusterId, String text) {
        if (!text.isEmpty() && isOwnCluster(clusterId)) {
            learn(text.substring(0, Math.min(text.length(), MAX_FINDING_CHARS)));
            informed.add(node);
        }
    }

    private boolean isOwnCluster(String clusterId) {
        return !clusterId.isEmpty() && clusterId.equals(folder.identity().clusterId());
    }

    /** Tells these members what this node knows, and learns what they know. Completes normally, with the answers of members. */
    CompletableFuture<List<IdentifyResponse>> exchange(List<Peer> others) {
        Identity self = folder.identity();
        IdentifyRequest request = IdentifyRequest.newBuilder()
                .setClusterName(self.clusterName())
                .setNode(self.node())
                .setStorageId(self.storageId())
                .setClusterId(self.clusterId())
                .setReplaced(finding().orElse(""))
                .build();
        List<CompletableFuture<IdentifyResponse>> answers = others.stream()
                .map(peer -> discovery.identify(peer.clientAddress(), request).whenComplete((answer, silent) -> {
                    if (answer != null) {
                        hear(answer.getNode(), answer.getClusterId(), answer.getReplaced());
                    }
                }))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .handle((done, silent) -> answers.stream()
                        .filter(answer -> !answer.isCompletedExceptionally())
                        .map(CompletableFuture::join)
                        .toList());
    }

    /** Returns whether all of these members are known to have learned of the takeover. */
    boolean isKnownTo(List<Peer> others) {
        return others.stream().allMatch(peer -> informed.contains(peer.node()));
    }
}
