// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.LagAwareTimer;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.NodeAddressTable;
import dev.muster.client.internal.routing.ProbeResult;
import dev.muster.client.internal.routing.Route;
import dev.muster.client.internal.routing.Router;
import dev.muster.client.internal.routing.RouterEffects;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC channels of a client, one for each {@link Route} (a connection to an address). The {@link Router} decides which connections to
 * use, and this class opens, probes and closes them. Confined to the event loop.
 */
public final class NodePool {
    private static final Logger LOG = LoggerFactory.getLogger(NodePool.class);

    private final Function<String, ManagedChannel> channelFactory;
    private final EventLoop loop;
    private final RandomGenerator random;
    private final NodeProber probes;
    private final Runnable refreshMembers;
    private final Router router;
    private final TlsMismatchDetector tlsMismatch;
    private final Map<Route, NodeChannels> openChannels = new LinkedHashMap<>();
    private final List<ManagedChannel> closingChannels = new ArrayList<>();
    private EventLoop.Timer timer = EventLoop.Timer.NONE;
    private boolean started;
    private boolean closed;

    /** Creates a pool. {@code refreshMembers} is called when the known nodes may not be enough. */
    public NodePool(
            List<String> endpoints,
            Function<String, ManagedChannel> channelFactory,
            EventLoop loop,
            RandomGenerator random,
            NodeProber probes,
            Runnable refreshMembers) {
        this.channelFactory = channelFactory;
        this.loop = loop;
        this.random = random;
        this.probes = probes;
        this.refreshMembers = refreshMembers;
        this.router = new Router(endpoints, loop::nanoTime, random, new RouterActions());
        this.tlsMismatch = new TlsMismatchDetector(router.nodes().addresses());
    }

    public Router router() {
        return router;
    }

    /** Returns the addresses of the nodes that the client may use; see {@link NodeAddressTable#addresses}. Thread-safe. */
    public List<String> addresses() {
        return router.nodes().addresses();
    }

    /** Creates a backoff for attempts that go to one node after the other. Thread-safe. */
    public Backoff newBackoff() {
        return new Backoff(random, () -> addresses().size());
    }

    /** Returns the node for new streams and calls. */
    public String home() {
        return router.nodes().home();
    }

    public Route route(String address) {
        return router.nodes().route(address);
    }

    /**
     * Returns the channel of a route and creates it if necessary.
     *
     * @throws IllegalArgumentException if the address is not {@code host:port}
     * @throws MusterException if the client is closed
     */
    public Channel channel(Route route) {
        return channels(route).first();
    }

    /** Like {@link #channel}, but returns all channels of the route, including those for blocking calls. */
    NodeChannels channels(Route route) {
        if (closed) {
            throw ErrorMapper.clientClosed();
        }
        if (!started) {
            started = true;
            refreshMembers.run();
        }
        return openChannels.computeIfAbsent(route, to -> new NodeChannels(() -> channelFactory.apply(to.address())));
    }

    /** Records that the node has answered a call. */
    void answered(Route route) {
        tlsMismatch.answered();
        router.heard(route);
    }

    /** Returns the error for calls while there is a {@link TlsMismatchDetector}. */
    Optional<MusterException> tlsMismatch() {
        return tlsMismatch.failure();
    }

    /** Records that a call or a stream on this route has failed, so that the router can move to another node; see {@link Router#failed}. */
    public void failed(Route route, CallFailure failure) {
        if (!failure.answered()) {
            LOG.debug("no connection to node {}", failure.describe(route.address()));
            tlsMismatch.connectionFailed(route.address(), failure);
        }
        router.failed(route, failure, isConnected(route));
    }

    /** Returns whether the connection exists, or is being established. */
    public boolean isConnected(Route route) {
        NodeChannels open = openChannels.get(route);
        return open != null
                && switch (open.first().getState(false)) {
                    case CONNECTING, READY -> true;
                    case IDLE, TRANSIENT_FAILURE, SHUTDOWN -> false;
                };
    }

    /** Closes all channels immediately. */
    public void close() {
        closed = true;
        timer.cancel();
        openChannels.values().forEach(open -> closingChannels.addAll(open.all()));
        openChannels.clear();
        closingChannels.forEach(ManagedChannel::shutdownNow);
    }

    /** Returns whether all closed channels have terminated. */
    public boolean isTerminated() {
        return closingChannels.stream().allMatch(ManagedChannel::isTerminated);
    }

    private final class RouterActions implements RouterEffects {
        @Override
        public void probe(Route route, Consumer<ProbeResult> result) {
            if (!closed) {
                probes.status(route, channel(route), result);
            }
        }

        @Override
        public void probeCapacity(Route route, Consumer<ProbeResult> result) {
            probes.capacity(route, channel(route), result);
        }

        @Override
        public void close(Route route) {
            NodeChannels open = openChannels.remove(route);
            closingChannels.removeIf(ManagedChannel::isTerminated);
            if (open != null) {
                open.all().forEach(channel -> closingChannels.add(channel.shutdown()));
            }
        }

        @Override
        public void wakeAfter(Duration delay) {
            timer.cancel();
            if (!closed) {
                timer = LagAwareTimer.start(loop, delay, router::tick);
            }
        }

        @Override
        public void refreshMembers() {
            refreshMembers.run();
        }
    }
}
