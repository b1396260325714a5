// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The router's knowledge of the nodes: their addresses and connections, the leader, the home (the node that the client uses by
 * default), and the avoided nodes (those that are tried last). Only the router changes it. Configured endpoints are never removed,
 * while discovered members are removed when they fail, so a client never depends only on addresses that worked once.
 */
public final class NodeAddressTable {
    private final List<String> endpoints;
    private final LongSupplier clock;
    private final RandomGenerator random;
    /**
     * The direction in which this client walks the address list: 1 or -1. It is random, so that the clients of a failed node do not
     * all move to the same one.
     */
    private final int direction;

    private final Map<String, Route> routes = new HashMap<>();
    private final Map<String, Long> avoidedUntil = new HashMap<>();
    private volatile List<String> addresses;
    private List<String> members = List.of();
    private String home;

    /** Routes that are not used for new calls. They are closed when nothing uses them any more. */
    final List<Route> spareRoutes = new ArrayList<>();
    /** The initial home node. It is a random endpoint, which spreads the clients of a fleet evenly. */
    final String firstHome;

    long homeSinceNanos;
    String leader = "";
    String formerLeader = "";
    long leaderReplacedNanos;
    long term;
    /** Whether a request to the leader has failed since a node last reported it as the leader. */
    boolean hasLeaderFailed;

    NodeAddressTable(List<String> endpoints, LongSupplier clock, RandomGenerator random) {
        this.endpoints = endpoints;
        this.clock = clock;
        this.random = random;
        this.addresses = endpoints;
        this.firstHome = endpoints.get(random.nextInt(endpoints.size()));
        this.direction = random.nextInt(2) == 0 ? 1 : -1;
        this.home = firstHome;
        this.homeSinceNanos = clock.getAsLong();
    }

    /** Copies the members and the home from the state before a restart of the client. Call it before anything is routed. */
    public void continueFrom(NodeAddressTable previous) {
        addresses = previous.addresses;
        members = previous.members;
        moveHome(previous.home);
    }

    /** Returns the configured endpoints, followed by other members that answer this client. Thread-safe. */
    public List<String> addresses() {
        return addresses;
    }

    public String home() {
        return home;
    }

    /**
     * Returns the leader's address. Returns that of the home node (the client's default node) instead if the leader is unknown, is
     * avoided or has failed to answer: the leader may be unreachable from this client, and any node forwards requests to it.
     */
    public String leaderOrHome() {
        return isUsable(leader) && !hasLeaderFailed ? leader : home;
    }

    /** Returns the route for new calls to this address. */
    public Route route(String address) {
        return routes.computeIfAbsent(address, to -> new Route(to, clock.getAsLong()));
    }

    /** Returns the next address to try after this one. Skips the avoided nodes (recently unreachable or deposed), unless all are. */
    public String nextAfter(String address) {
        return inTurnAfter(address).get(0);
    }

    /** Returns all addresses in the order in which this client tries them, the avoided ones last. */
    List<String> inTurnAfter(String address) {
        int turn = addresses.indexOf(address);
        return IntStream.rangeClosed(1, addresses.size())
                .mapToObj(step -> addresses.get(Math.floorMod(turn + direction * step, addresses.size())))
                .sorted(Comparator.comparing(this::isAvoided))
                .toList();
    }

    boolean isUsable(String address) {
        return addresses.contains(address) && !isAvoided(address);
    }

    /** Returns whether the address may stand for several nodes. */
    boolean isShared(String address) {
        return members.isEmpty() ? addresses.size() == 1 : !members.contains(address);
    }

    boolean isCurrent(Route route) {
        return route.equals(routes.get(route.address()));
    }

    /** Returns the routes that are used for new calls, ordered by address. */
    List<Route> currentRoutes() {
        return routes.values().stream()
                .sorted(Comparator.comparing(Route::address))
                .toList();
    }

    boolean wasJustDeposed(String address) {
        return address.equals(formerLeader) && isAvoided(formerLeader);
    }

    /** Creates an additional route to the address, which new calls do not use. */
    Route spareRoute(String address) {
        Route route = new Route(address, clock.getAsLong());
        spareRoutes.add(route);
        return route;
    }

    /** Makes the next call to this address use a new connection. */
    void retire(String address) {
        Route route = routes.remove(address);
        if (route != null) {
            spareRoutes.add(route);
        }
    }

    /** Makes the next call to the address of a spare route use that route. */
    void makeCurrent(Route route) {
        if (spareRoutes.remove(route)) {
            retire(route.address());
            routes.put(route.address(), route);
        }
    }

    /**
     * Stops using a route that does not respond for new calls, and tries its address last for a while. Does nothing if the route was
     * already replaced.
     */
    void giveUp(Route route) {
        if (isCurrent(route)) {
            avoid(route.address());
            retire(route.address());
        }
    }

    void moveHome(String address) {
        if (addresses.contains(address) && !home.equals(address)) {
            home = address;
            homeSinceNanos = clock.getAsLong();
        }
    }

    /** Makes the node of a working route the home node (the client's default node), and uses that route for new calls to it. */
    void adopt(Route route) {
        makeCurrent(route);
        avoidedUntil.remove(route.address());
        moveHome(route.address());
    }

    /**
     * Stops sending calls to this node, both as the home node and as the leader. Another node becomes the home even if all others have
     * failed recently: they may have recovered, while this node may keep refusing calls, for example because it is not a member yet.
     */
    void leave(String address) {
        hasLeaderFailed |= leader.equals(address);
        if (home.equals(address)) {
            String next = nextAfter(address);
            moveHome(next.equals(address) ? longestAvoided().orElse(address) : next);
        }
    }

    private Optional<String> longestAvoided() {
        long now = clock.getAsLong();
        return avoidedUntil.entrySet().stream()
                .filter(avoided -> addresses.contains(avoided.getKey()))
                .min(Comparator.comparingLong(avoided -> avoided.getValue() - now))
                .map(Map.Entry::getKey);
    }

    /** Records the leader that a node has reported, unless a later term is known. Returns whether it replaces another known leader. */
    boolean leaderNamed(String address, long itsTerm) {
        // Term 0 means unknown: unary calls do not report the term.
        boolean outdated = itsTerm < term && (itsTerm != 0 || wasJustDeposed(address));
        if (outdated) {
            return false;
        }
        boolean replaces = !leader.isEmpty() && !leader.equals(address);
        if (replaces) {
            formerLeader = leader;
            leaderReplacedNanos = clock.getAsLong();
            avoid(formerLeader);
        }
        leader = address;
        term = Math.max(term, itsTerm);
        hasLeaderFailed = isAvoided(address);
        return replaces;
    }

    void add(String address) {
        avoidedUntil.remove(address);
        if (!addresses.contains(address)) {
            List<String> more = new ArrayList<>(addresses);
            more.add(endpoints.size() + random.nextInt(more.size() - endpoints.size() + 1), address);
            addresses = List.copyOf(more);
        }
    }

    void retain(Collection<String> reported) {
        members = List.copyOf(reported);
        addresses.stream()
                .filter(node -> !members.contains(node) && !endpoints.contains(node))
                .forEach(this::drop);
    }

    /** Stops using the node and avoids it. Also removes it from the address list, unless it is a configured endpoint. */
    void drop(String address) {
        avoid(address);
        leave(address);
        if (!endpoints.contains(address)) {
            addresses = addresses.stream().filter(node -> !node.equals(address)).toList();
            retire(address);
        }
    }

    void avoid(String address) {
        avoidedUntil.put(address, clock.getAsLong() + RoutingTimeouts.AVOID.toNanos());
    }

    private boolean isAvoided(String address) {
        long now = clock.getAsLong();
        avoidedUntil.values().removeIf(until -> until - now <= 0);
        return avoidedUntil.containsKey(address);
    }
}
