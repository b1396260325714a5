// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.time.Duration;
import java.util.Iterator;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves healthy streams to a better node: a busy session (one with a high request rate) to the leader, views to a node with free
 * memory, and any stream to the home node (the client's default node) or back to the initial home node. A stream moves only after a
 * probe has shown that the target serves. One such probe runs at a time.
 *
 * <p>When the leader fails, all busy sessions lose their connection at once, and their new TLS handshakes would take longer than the
 * election. So a busy session keeps a standby connection to a follower, which forwards to the new leader. The session moves to the new
 * leader only after a random delay.
 */
final class StreamRebalancer {
    private final NodeAddressTable nodes;
    private final RouterEffects actions;
    private final LongSupplier clock;
    private final Duration returnTime;
    private long askedNanos;
    private long nextFollowerProbeNanos;
    private long nextCapacitySearchNanos;
    /** The route whose node is being probed as the target of a move; null if no such probe is running. */
    @Nullable
    Route target;

    StreamRebalancer(NodeAddressTable nodes, RouterEffects actions, LongSupplier clock, RandomGenerator random) {
        this.nodes = nodes;
        this.actions = actions;
        this.clock = clock;
        this.returnTime = Duration.ofNanos(
                random.nextLong(RoutingTimeouts.MIN_RETURN.toNanos(), RoutingTimeouts.MAX_RETURN.toNanos()));
        this.askedNanos = clock.getAsLong();
        this.nextFollowerProbeNanos = askedNanos;
        this.nextCapacitySearchNanos = askedNanos;
    }

    /**
     * Returns the address for the next stream of a session with a high request rate: usually the leader, but the home node shortly
     * after a leader change.
     */
    String ofBusySession() {
        return isLeaderNew() && !nodes.wasJustDeposed(nodes.home()) ? nodes.home() : nodes.leaderOrHome();
    }

    private boolean isLeaderNew() {
        return !nodes.formerLeader.isEmpty()
                && clock.getAsLong() - nodes.leaderReplacedNanos
                        < returnTime.toNanos() / RoutingTimeouts.RETURN_TO_FOLLOW;
    }

    void check(RoutedTraffic stream, boolean busy) {
        Route from = stream.route;
        if (from == null || target != null) {
            return;
        }
        boolean toLeader = busy && nodes.isUsable(nodes.leader);
        if (toLeader && isLeaderNew()) {
            return;
        }
        if (toLeader && from == nodes.route(nodes.leader)) {
            keepFollowerConnected();
            return;
        }
        boolean atHome = from == nodes.route(nodes.home());
        Route to = nodes.route(toLeader ? nodes.leader : atHome ? nodes.firstHome : nodes.home());
        long now = clock.getAsLong();
        long calm = Math.min(now - nodes.homeSinceNanos, now - askedNanos);
        if (to == from || (!toLeader && calm < (atHome ? returnTime : RoutingTimeouts.SETTLING).toNanos())) {
            return;
        }
        askedNanos = now;
        target = to;
        actions.probe(to, report -> {
            probed(to, report);
            if (stream.route != from) {
                return;
            }
            if (toLeader) {
                nodes.hasLeaderFailed = !report.leader().equals(to.address());
            } else {
                nodes.adopt(report.serves() ? to : from);
            }
            if (toLeader ? !nodes.hasLeaderFailed : report.serves()) {
                stream.restart.run();
            }
        });
    }

    /**
     * Keeps a standby connection to a follower open by probing it periodically, because an idle connection would be closed. Tries
     * the followers in the order in which a {@link SlowNodeSearch} asks them.
     */
    private void keepFollowerConnected() {
        long now = clock.getAsLong();
        if (now - nextFollowerProbeNanos >= 0) {
            nextFollowerProbeNanos = now + RoutingTimeouts.SETTLING.toNanos();
            connectFirstReachable(Stream.concat(Stream.of(nodes.home()), nodes.inTurnAfter(nodes.leader).stream())
                    .distinct()
                    .filter(node -> !node.equals(nodes.leader))
                    .toList()
                    .iterator());
        }
    }

    private void connectFirstReachable(Iterator<String> candidates) {
        if (!candidates.hasNext()) {
            return;
        }
        Route route = nodes.route(candidates.next());
        actions.probe(route, report -> {
            if (report.state() == ProbeResult.State.UNREACHABLE) {
                nodes.giveUp(route);
                connectFirstReachable(candidates);
            }
        });
    }

    /**
     * Looks for a node with free memory and moves the views there. The current stream stays open until one is found: if all nodes
     * are full, its views might not be admitted again.
     */
    void findCapacity(RoutedTraffic views) {
        Route full = views.route;
        if (full != null && target == null && clock.getAsLong() - nextCapacitySearchNanos >= 0) {
            probeNext(
                    views,
                    full,
                    nodes.inTurnAfter(full.address()).stream()
                            .filter(node -> node.equals(full.address()) ? nodes.isShared(node) : nodes.isUsable(node))
                            .toList()
                            .iterator());
        }
    }

    private void probeNext(RoutedTraffic views, Route full, Iterator<String> candidates) {
        if (views.route != full || !candidates.hasNext()) {
            nextCapacitySearchNanos = clock.getAsLong() + RoutingTimeouts.CAPACITY_PAUSE.toNanos();
            return;
        }
        String address = candidates.next();
        Route to = address.equals(full.address()) ? nodes.spareRoute(address) : nodes.route(address);
        target = to;
        actions.probeCapacity(to, report -> {
            probed(to, report);
            if (report.serves() && views.route == full) {
                nextCapacitySearchNanos = clock.getAsLong() + RoutingTimeouts.CAPACITY_MOVE_PAUSE.toNanos();
                nodes.adopt(to);
                views.restart.run();
            } else {
                probeNext(views, full, candidates);
            }
        });
    }

    private void probed(Route route, ProbeResult report) {
        target = null;
        if (report.state() == ProbeResult.State.UNREACHABLE) {
            nodes.giveUp(route);
        }
    }
}
