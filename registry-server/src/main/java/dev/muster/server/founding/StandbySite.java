// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.founding;

import dev.muster.core.EpochPosition;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.server.storage.Identity;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The nodes that take over the cluster when the site of this node is lost. They found another cluster from a backup, with
 * the same name and a later epoch. Only this node asks; the standby site cannot reach into this one. Thread-safe; no
 * method blocks.
 */
public final class StandbySite {
    /**
     * Another cluster with the name of this one, which a node of the standby site serves.
     *
     * @param node the name of that node
     * @param address the address of its client port
     * @param position the epoch and the revision of that node
     */
    public record OtherCluster(String node, String address, EpochPosition position) {}

    private final Identity self;
    private final List<String> addresses;
    private final PeerDiscovery discovery;
    private final Function<String, CompletableFuture<StatusResponse>> status;

    /**
     * Creates the standby site of this node.
     *
     * @param self the identity of this node, which has to belong to a cluster
     * @param addresses the client ports of the standby site, each {@code host:port}
     * @param status requests the status of the node at host:port
     */
    public StandbySite(
            Identity self,
            List<String> addresses,
            PeerDiscovery discovery,
            Function<String, CompletableFuture<StatusResponse>> status) {
        this.self = self;
        this.addresses = List.copyOf(addresses);
        this.discovery = discovery;
        this.status = status;
    }

    /** Returns whether this node has a standby site. */
    public boolean isConfigured() {
        return !addresses.isEmpty();
    }

    /**
     * Asks each node once, in parallel. Completes normally, at the latest after the timeout, with the clusters that answered.
     * Members of this node's own cluster are not among them: a host can change the site.
     */
    public CompletableFuture<List<OtherCluster>> otherClusters(Duration timeout) {
        List<CompletableFuture<Optional<OtherCluster>>> answers = addresses.stream()
                .map(address -> otherCluster(address)
                        .exceptionally(unreachable -> Optional.empty())
                        .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }

    /** The status contains the epoch, but not the name of the cluster, so a second question follows. */
    private CompletableFuture<Optional<OtherCluster>> otherCluster(String address) {
        return status.apply(address)
                .thenCompose(answer ->
                        answer.getClusterId().isEmpty() || answer.getClusterId().equals(self.clusterId())
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : confirm(new OtherCluster(
                                        answer.getNode(),
                                        address,
                                        new EpochPosition(
                                                answer.getHeader().getEpochOrdinal(),
                                                answer.getHeader().getRevision()))));
    }

    private CompletableFuture<Optional<OtherCluster>> confirm(OtherCluster other) {
        IdentifyRequest request = IdentifyRequest.newBuilder()
                .setClusterName(self.clusterName())
                .setNode(self.node())
                .setStorageId(self.storageId())
                .build();
        return discovery
                .identify(other.address(), request)
                .thenApply(answer -> answer.getClusterName().equals(self.clusterName()) && answer.getMembersCount() > 0
                        ? Optional.of(other)
                        : Optional.empty());
    }
}
