// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.connection.ClusterLineage.Origin;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.EventFilter;
import dev.muster.v1.EventType;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.Header;
import dev.muster.v1.ListEventsRequest;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks nodes which cluster they serve, and from which cluster it was restored. All futures complete normally, on the event loop.
 * Confined to the event loop.
 */
public final class ClusterSurvey {
    /** The timeout of each request to a node. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /**
     * Requests the {@code RESTORED} events, oldest first. One page is enough: a restored cluster starts with at most 10,000 events
     * from its backup, which may contain earlier restores, and a node scans 20,000 events per page.
     */
    private static final ListEventsRequest RESTORES = ListEventsRequest.newBuilder()
            .setFilter(EventFilter.newBuilder().addTypes(EventType.EVENT_TYPE_RESTORED))
            .setPageSize(1000)
            .build();

    /** A node that is ready, and its cluster. */
    record ServingNode(String address, ClusterLineage epoch) {}

    private final EventLoop loop;
    private final UnaryCalls calls;

    public ClusterSurvey(EventLoop loop, UnaryCalls calls) {
        this.loop = loop;
        this.calls = calls;
    }

    /** Asks all these nodes in parallel. Returns those that answer in time and are ready. */
    CompletableFuture<List<ServingNode>> servingNodes(List<String> addresses) {
        List<CompletableFuture<Optional<ServingNode>>> answers =
                addresses.stream().map(this::servingNode).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }

    private CompletableFuture<Optional<ServingNode>> servingNode(String address) {
        return ask(address, ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .thenCompose(answer -> answer.filter(StatusResponse::getReady)
                        .map(status -> epoch(address, status.getClusterId(), status.getHeader())
                                .thenApply(epoch -> Optional.of(new ServingNode(address, epoch))))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    /**
     * Returns the lineage of the cluster whose node has sent this cluster id and this header. If the cluster was restored, asks the node
     * from which clusters it descends, and includes that if the node can tell.
     */
    CompletableFuture<ClusterLineage> epoch(String address, String clusterId, Header header) {
        ClusterLineage epoch = ClusterLineage.of(clusterId, header);
        if (!epoch.isRestored()) {
            return CompletableFuture.completedFuture(epoch);
        }
        return ask(address, EventsGrpc.getListMethod(), RESTORES)
                .thenApply(answer -> answer
                        // Ignore a page from another epoch: a host name can lead to another node for each call.
                        .filter(page -> page.getHeader().getEpochId() == header.getEpochId())
                        .flatMap(page -> Origin.of(page.getEventsList(), epoch.ordinal()))
                        .map(epoch::withOrigin)
                        .orElse(epoch));
    }

    private <Q, R> CompletableFuture<Optional<R>> ask(String address, MethodDescriptor<Q, R> method, Q request) {
        CompletableFuture<Optional<R>> answer = new CompletableFuture<>();
        EventLoop.Timer silence = loop.schedule(TIMEOUT, () -> answer.complete(Optional.empty()));
        loop.whenDone(
                calls.readNode(address, method, request),
                (value, failure) -> loop.execute(() -> {
                    silence.cancel();
                    answer.complete(Optional.ofNullable(value));
                }));
        return answer;
    }
}
