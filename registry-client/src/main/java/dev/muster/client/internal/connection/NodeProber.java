// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.routing.ProbeResult;
import dev.muster.client.internal.routing.ProbeResult.State;
import dev.muster.client.internal.routing.Route;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Header;
import dev.muster.v1.Role;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.Channel;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends the requests with which the router tests whether a node is usable, and converts the answers to {@link ProbeResult}s. Confined to
 * the event loop.
 */
public final class NodeProber {
    /**
     * The maximum age of a node's state at which the node still counts as being in contact with a majority. A node with watches has its
     * state confirmed every second, except during a leader election.
     */
    public static final Duration MAX_AGE = Duration.ofSeconds(8);

    private final EventLoop loop;
    private final String clientName;
    private final Supplier<HomeCluster> cluster;

    public NodeProber(EventLoop loop, String clientName, Supplier<HomeCluster> cluster) {
        this.loop = loop;
        this.clientName = clientName;
        this.cluster = cluster;
    }

    /** Returns whether the node that has sent this header is in contact with a majority. */
    public static boolean isCurrent(Header header) {
        return header.getAgeMillis() >= 0 && header.getAgeMillis() <= MAX_AGE.toMillis();
    }

    void status(Route route, Channel channel, Consumer<ProbeResult> result) {
        NodeStream<StatusRequest, StatusResponse> probe = probe(route, this::report, result);
        probe.open(observer -> ClusterGrpc.newStub(channel).status(StatusRequest.getDefaultInstance(), observer));
    }

    void capacity(Route route, Channel channel, Consumer<ProbeResult> result) {
        NodeStream<WatchRequest, WatchResponse> probe = probe(route, NodeProber::admission, result);
        probe.open(observer -> WatchGrpc.newStub(channel).open(observer));
        probe.send(WatchRequest.newBuilder()
                .setHello(WatchHello.newBuilder()
                        .setClientName(clientName)
                        .setClusterId(cluster.get().id()))
                .build());
    }

    private <Q, R> NodeStream<Q, R> probe(Route route, Function<R, ProbeResult> report, Consumer<ProbeResult> result) {
        NodeStream<Q, R> probe = new NodeStream<>(
                loop,
                route,
                (from, answer) -> {
                    from.cancel();
                    result.accept(report.apply(answer));
                },
                (from, failure) ->
                        result.accept(new ProbeResult(failure.answered() ? State.NOT_READY : State.UNREACHABLE)));
        probe.expectFrameWithin(RoutingTimeouts.PROBE_TIMEOUT);
        return probe;
    }

    private static ProbeResult admission(WatchResponse frame) {
        boolean current = frame.hasHello() && isCurrent(frame.getHello().getHeader());
        return new ProbeResult(current ? State.FOLLOWS : State.NOT_READY);
    }

    private ProbeResult report(StatusResponse status) {
        if (!cluster.get().includes(status)) {
            return new ProbeResult(State.NOT_READY);
        }
        State follower = status.getGrey().isEmpty() ? State.FOLLOWS : State.DEGRADED;
        State ready = status.getRole() == Role.ROLE_LEADER ? State.LEADS : follower;
        return new ProbeResult(
                status.getReady() ? ready : State.NOT_READY,
                status.getNode(),
                status.getLeaderAddress(),
                status.getTerm());
    }
}
