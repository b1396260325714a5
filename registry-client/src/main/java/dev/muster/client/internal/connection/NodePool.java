// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.address.HostResolver;
import dev.muster.client.MusterException;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes of a client, and its channels to them. One node is its home, for as long as that node works: session, views and calls share
 * the connection to it. Only a busy session and locks go to the leader.
 *
 * <p>It selects the node for a session: the leader if one was reported, otherwise one candidate after the other. It
 * also selects the node for reads and views: any one, for as long as it works.
 *
 * <p>The pool replaces the channel of a node that failed, because gRPC delays calls on a failed channel by its own,
 * longer backoff. For some time it also skips a node that could not be reached, if there are others: such a node may
 * accept a connection but not answer.
 *
 * <p>The configured endpoints always belong to the pool. {@link Discovery} adds other members, which are removed when
 * they fail. A client therefore never depends only on addresses that worked once. Confined to the event loop.
 */
public final class NodePool {
    /** How long a node that could not be reached is skipped, even if another node reports it as the leader. */
    static final Duration AVOID_TIME = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(NodePool.class);

    private final List<String> endpoints;
    private final Function<String, ManagedChannel> channelFactory;
    private final EventLoop loop;
    private final RandomGenerator random;
    private final Runnable refreshMembers;
    private final TlsMismatch tlsMismatch;
    private final Map<String, OpenChannel> openChannels = new HashMap<>();
    private final List<ManagedChannel> closingChannels = new ArrayList<>();
    private final Map<String, Long> avoidedUntil = new HashMap<>();
    /** Replaced as a whole, so that any thread can read it. */
    private volatile List<String> addresses;

    /** The first home. The clients of a fleet are spread evenly by it. */
    private final String firstHome;

    /** 1 or -1: the order in which this client tries the nodes, so that the clients of a failed node do not all move to the same one. */
    private final int direction;

    private String home;
    private long homeSinceNanos;
    /** The reported leader if this client can use it; otherwise empty. */
    private String leader = "";

    private String reportedLeader = "";

    private boolean started;
    private boolean closed;

    /** The channels to a node, and when they were opened or last delivered an answer. */
    private static final class OpenChannel {
        private final NodeChannels channels;
        private long aliveNanos;

        OpenChannel(NodeChannels channels, long now) {
            this.channels = channels;
            this.aliveNanos = now;
        }
    }

    /** {@code refreshMembers} is called when the known nodes may not be enough. */
    public NodePool(
            List<String> endpoints,
            Function<String, ManagedChannel> channelFactory,
            EventLoop loop,
            RandomGenerator random,
            Runnable refreshMembers) {
        this.endpoints = endpoints.stream().distinct().toList();
        this.channelFactory = channelFactory;
        this.loop = loop;
        this.random = random;
        this.refreshMembers = refreshMembers;
        this.addresses = this.endpoints;
        this.tlsMismatch = new TlsMismatch(this.endpoints);
        this.firstHome = endpoints.get(random.nextInt(endpoints.size()));
        this.direction = random.nextInt(2) == 0 ? 1 : -1;
        this.home = firstHome;
        this.homeSinceNanos = loop.nanoTime();
    }

    /**
     * Returns the configured endpoints in their order, followed by other members that answer this client. Thread-safe.
     */
    public List<String> addresses() {
        return addresses;
    }

    /** Returns the leader if this client can use it, and otherwise its home. */
    public String leaderAddress() {
        return leader.isEmpty() ? home : leader;
    }

    /** Returns the node for new streams and calls. */
    public String home() {
        return home;
    }

    String firstHome() {
        return firstHome;
    }

    /** Returns for how long the home has not changed. */
    Duration timeAtHome() {
        return Duration.ofNanos(loop.nanoTime() - homeSinceNanos);
    }

    /**
     * Returns the channel to a node and creates it if necessary.
     *
     * @throws IllegalArgumentException if the address is not {@code host:port}
     * @throws MusterException if the client is closed
     */
    public Channel channel(String address) {
        return channels(address).first();
    }

    /** Like {@link #channel}, with those for calls that wait. */
    NodeChannels channels(String address) {
        if (closed) {
            throw ErrorMapper.clientClosed();
        }
        if (!started) {
            started = true;
            refreshMembers.run();
        }
        return openChannels.computeIfAbsent(
                        address,
                        to -> new OpenChannel(new NodeChannels(() -> channelFactory.apply(to)), loop.nanoTime()))
                .channels;
    }

    /** Records that the node has answered a call on its current channel. */
    void answered(String address) {
        tlsMismatch.answered();
        OpenChannel open = openChannels.get(address);
        if (open != null) {
            open.aliveNanos = loop.nanoTime();
        }
    }

    /**
     * Records which node leads according to another node; empty if that node does not know. An address that has not
     * answered this client is not used: it may be unreachable from here, and any node forwards a session to the leader.
     */
    public void leaderReported(String address) {
        reportedLeader = address;
        String usable = isUsable(address) ? address : "";
        if (!leader.equals(usable)) {
            String previous = leader;
            leader = usable;
            if (!endpoints.contains(previous) && !home.equals(previous)) {
                closeChannel(previous);
            }
        }
        if (!addresses.contains(address) && !address.isEmpty()) {
            refreshMembers.run();
        }
    }

    /** Returns the last reported leader, whether or not this client can reach it; empty if unknown. */
    public String reportedLeader() {
        return reportedLeader;
    }

    /** Returns whether the node has answered this client, and is not being skipped. */
    public boolean isUsable(String address) {
        return addresses.contains(address) && !isAvoided(address);
    }

    /** Selects this node as the home. Open streams follow later; see {@link Rehoming}. */
    public void moveHome(String address) {
        if (addresses.contains(address) && !home.equals(address)) {
            home = address;
            homeSinceNanos = loop.nanoTime();
        }
    }

    /** Adds a member that has answered at this address. */
    void add(String address) {
        avoidedUntil.remove(address);
        if (!addresses.contains(address)) {
            List<String> more = new ArrayList<>(addresses);
            // Random order, so that the clients of a failed node do not all move to the same one.
            more.add(endpoints.size() + random.nextInt(more.size() - endpoints.size() + 1), address);
            addresses = List.copyOf(more);
        }
    }

    /** Removes all nodes except these members and the configured endpoints. */
    void retain(Collection<String> members) {
        addresses.stream().filter(address -> !members.contains(address)).forEach(this::remove);
    }

    /** Returns the error for calls while there is a {@link TlsMismatch}. */
    Optional<MusterException> tlsMismatch() {
        return tlsMismatch.failure();
    }

    /** Records that the connection to a node failed, and selects another one. */
    public void connectionFailed(String address, CallFailure failure) {
        tlsMismatch.connectionFailed(address, failure);
        avoid(address);
        if (!failure.delivered() || !isAlive(address)) {
            closeChannel(address);
        }
        if (addresses.contains(address)) {
            LOG.debug("no connection to node {}", failure.describe(address));
            if (endpoints.contains(address)) {
                requestRefused(address);
            } else {
                remove(address);
            }
            refreshMembers.run();
        }
    }

    /**
     * Returns whether the connection to the node exists, or is being established, and was new or delivered an answer a
     * short time ago. The node is then busy. If each call that takes too long began another connection, their TLS
     * handshakes would keep the node busy.
     */
    private boolean isAlive(String address) {
        OpenChannel open = openChannels.get(address);
        return open != null
                && loop.nanoTime() - open.aliveNanos < AVOID_TIME.toNanos()
                && switch (open.channels.first().getState(false)) {
                    case CONNECTING, READY -> true;
                    case IDLE, TRANSIENT_FAILURE, SHUTDOWN -> false;
                };
    }

    /** Records that a node answered but could not process a request, and selects another one. */
    public void requestRefused(String address) {
        String next = nextAfter(address);
        if (leader.equals(address)) {
            leader = "";
        }
        if (home.equals(address)) {
            moveHome(next);
        }
        if (next.equals(address) && HostResolver.isName(address)) {
            // The next connection may reach another node with the same host name.
            closeChannel(address);
        }
    }

    /** Returns the other nodes that are not being skipped, in the order in which this client tries them. */
    public List<String> alternativesTo(String address) {
        return Stream.iterate(nextAfter(address), this::nextAfter)
                .limit(addresses.size())
                .distinct()
                .filter(other -> !other.equals(address) && !isAvoided(other))
                .toList();
    }

    /** Returns the next node that is not being skipped, or simply the next one if all are. */
    String nextAfter(String address) {
        List<String> all = addresses;
        int turn = all.indexOf(address);
        return IntStream.rangeClosed(1, all.size())
                .mapToObj(step -> all.get(Math.floorMod(turn + direction * step, all.size())))
                .filter(next -> !isAvoided(next))
                .findFirst()
                .orElse(all.get(Math.floorMod(turn + direction, all.size())));
    }

    private void remove(String address) {
        if (!endpoints.contains(address)) {
            // No selection may still refer to the removed node.
            avoid(address);
            requestRefused(address);
            addresses = addresses.stream().filter(node -> !node.equals(address)).toList();
            closeChannel(address);
        }
    }

    private void avoid(String address) {
        avoidedUntil.put(address, loop.nanoTime() + AVOID_TIME.toNanos());
    }

    private boolean isAvoided(String address) {
        long now = loop.nanoTime();
        avoidedUntil.values().removeIf(until -> until - now <= 0);
        return avoidedUntil.containsKey(address);
    }

    /** Closes all channels immediately. */
    public void close() {
        closed = true;
        openChannels.values().forEach(open -> closingChannels.addAll(open.channels.all()));
        openChannels.clear();
        closingChannels.forEach(ManagedChannel::shutdownNow);
    }

    /** Returns whether all closed channels have terminated. */
    public boolean isTerminated() {
        return closingChannels.stream().allMatch(ManagedChannel::isTerminated);
    }

    /**
     * Makes the next call to this node use a new channel. Streams on the old channel continue; each of them detects by
     * itself when the node is dead.
     */
    void closeChannel(String address) {
        OpenChannel open = openChannels.remove(address);
        closingChannels.removeIf(ManagedChannel::isTerminated);
        if (open != null) {
            open.channels.all().forEach(channel -> closingChannels.add(channel.shutdown()));
        }
    }
}
