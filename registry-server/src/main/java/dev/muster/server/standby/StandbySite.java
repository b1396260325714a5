// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.standby;

import dev.muster.core.EpochPosition;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.server.replica.Statuses;
import dev.muster.server.storage.Identity;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Queries the standby site: the nodes that take over when the site of this node is lost. In a takeover, they create
 * another cluster from a backup, with the same name and a later epoch. Only this node sends requests; there is no call
 * with which the standby site could stop this site. Thread-safe; no method blocks.
 */
public final class StandbySite {
    /**
     * The result of querying one address of the standby site. There is none for an address that does not answer, or
     * that belongs to a member of this node's own cluster.
     */
    sealed interface Answer {}

    /**
     * Another cluster with the name of this one.
     *
     * @param node the name of the node that serves it
     * @param address the address of its client port
     * @param position the epoch and the revision of that node
     */
    record OtherCluster(String node, String address, EpochPosition position) implements Answer {}

    /**
     * An address at which a successor can neither be confirmed nor ruled out.
     *
     * @param reason what was found there, and what to do
     */
    record Doubt(String address, String reason) implements Answer {}

    private final Identity self;
    private final List<String> addresses;
    private final BiFunction<String, IdentifyRequest, CompletableFuture<IdentifyResponse>> identify;
    private final Function<String, CompletableFuture<Optional<StatusResponse>>> status;

    /**
     * Creates the standby site of this node.
     *
     * @param self the identity of this node, which has to belong to a cluster
     * @param addresses the client ports of the standby site, each {@code host:port}
     * @param identify asks the node at host:port for its cluster
     * @param status requests the status of the node at host:port; empty if the address is silent
     */
    public StandbySite(
            Identity self,
            List<String> addresses,
            BiFunction<String, IdentifyRequest, CompletableFuture<IdentifyResponse>> identify,
            Function<String, CompletableFuture<Optional<StatusResponse>>> status) {
        this.self = self;
        this.addresses = List.copyOf(addresses);
        this.identify = identify;
        this.status = status;
    }

    /** Returns whether this node has a standby site. */
    boolean isConfigured() {
        return !addresses.isEmpty();
    }

    /**
     * Asks each address once, in parallel. Completes normally, at the latest after the timeout. Members of this node's
     * own cluster are not among the answers: a host can move from one site to the other.
     */
    CompletableFuture<List<Answer>> ask(Duration timeout) {
        List<CompletableFuture<Optional<Answer>>> answers = addresses.stream()
                .map(address -> ask(address)
                        .exceptionally(failure -> Optional.of(failed(address, failure)))
                        .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }

    /**
     * Queries one address. The status contains the epoch but not the name of the cluster, so an identify request
     * follows.
     */
    private CompletableFuture<Optional<Answer>> ask(String address) {
        IdentifyRequest request = IdentifyRequest.newBuilder()
                .setClusterName(self.clusterName())
                .setNode(self.node())
                .setStorageId(self.storageId())
                .build();
        return status.apply(address)
                .thenCompose(found -> found.filter(
                                answer -> !answer.getClusterId().equals(self.clusterId()))
                        .map(answer -> identify.apply(address, request)
                                .thenApply(identity -> judge(address, answer, identity)))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    private Optional<Answer> judge(String address, StatusResponse status, IdentifyResponse identity) {
        if (identity.getClusterId().equals(self.clusterId())) {
            return Optional.empty();
        }
        String node = "node " + status.getNode();
        if (!identity.getClusterName().equals(self.clusterName())) {
            return Optional.of(new Doubt(
                    address,
                    node + " belongs to cluster " + identity.getClusterName() + " (expected: " + self.clusterName()
                            + "); if that is the successor, stop this site"));
        }
        if (status.getClusterId().isEmpty() || identity.getMembersCount() == 0) {
            return Optional.of(new Doubt(address, node + " runs, but serves no cluster yet; see its log"));
        }
        return Optional.of(new OtherCluster(
                status.getNode(),
                address,
                new EpochPosition(
                        status.getHeader().getEpochOrdinal(), status.getHeader().getRevision())));
    }

    private static Doubt failed(String address, Throwable failure) {
        return new Doubt(
                address,
                "the question failed (" + Statuses.error(failure).getMessage()
                        + "); check the address, that the node is not overloaded, and that both sites have certificates of one authority");
    }
}
