// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import dev.muster.address.HostResolver;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that decides where a client connects. Session, views and calls report what happens to them; the router answers with
 * routes, restarts of {@link RoutedTraffic}, and {@link RouterEffects}. All traffic shares the connection to one node, the home. Only locks and a
 * session with a high request rate go directly to the leader.
 *
 * <p>A failure moves the home to the next node, unless an election explains it. An overdue answer starts a {@link
 * SlowNodeSearch}. Streams that work are moved by {@link StreamRebalancer}.
 */
public final class Router {
    /** Errors that concern the session, not the node. */
    private static final Set<Reason> SESSION_ERRORS = EnumSet.of(
            Reason.REASON_SESSION_UNKNOWN,
            Reason.REASON_STALE_GENERATION,
            Reason.REASON_OUT_OF_SEQUENCE,
            Reason.REASON_STALE_TERM);

    /** Errors that a healthy node gives when the leader changes. */
    private static final Set<Reason> ELECTION_ERRORS =
            EnumSet.of(Reason.REASON_NOT_LEADER, Reason.REASON_UNAVAILABLE, Reason.REASON_UNKNOWN_OUTCOME);

    private final LongSupplier clock;
    private final RandomGenerator random;
    private final RouterEffects actions;
    private final NodeAddressTable nodes;
    private final ReconnectStormDetector storm;
    private final RequestRate rate;
    private final StreamRebalancer placement;
    private final CertificateRollover certificateChange;
    private final Set<RoutedTraffic> waiting = new LinkedHashSet<>();

    private RoutedTraffic session = new RoutedTraffic(() -> {});
    private RoutedTraffic views = new RoutedTraffic(() -> {});
    private @Nullable SlowNodeSearch search;
    private @Nullable Long wakeNanos;
    private Duration patience = RoutingTimeouts.PATIENCE;
    /** The estimated recent response time. It determines how long an answer may take before a {@link SlowNodeSearch} probes the node. */
    private long roundTripNanos;

    private long newTermUntilNanos;
    private boolean retriesAfterReset;

    public Router(List<String> endpoints, LongSupplier clock, RandomGenerator random, RouterEffects actions) {
        this.clock = clock;
        this.random = random;
        this.actions = actions;
        this.nodes = new NodeAddressTable(endpoints.stream().distinct().toList(), clock, random);
        this.storm = new ReconnectStormDetector(random);
        this.rate = new RequestRate(clock);
        this.placement = new StreamRebalancer(nodes, actions, clock, random);
        this.certificateChange = new CertificateRollover(nodes, actions);
        this.newTermUntilNanos = now();
    }

    public NodeAddressTable nodes() {
        return nodes;
    }

    /**
     * Makes the router reconnect to the same address first when a working connection is closed. That address answers or refuses at
     * once, while another node may stay silent for longer than the grace period of crash detection.
     */
    public void retryAfterReset() {
        retriesAfterReset = true;
    }

    // ---- session and views ------------------------------------------------------------------------------------------

    /** Selects the route for the next stream of the session. */
    public Route routeSession(RoutedTraffic traffic) {
        session = traffic;
        return route(session, rate.isBusy() ? placement.ofBusySession() : nodes.home());
    }

    /**
     * Records that the leader has answered the session's hello. The reported term is adopted even if it is lower than the known one,
     * because the terms of another cluster are unrelated.
     */
    public void sessionAccepted(Route route, String leader, long term) {
        if (!route.isProven) {
            route.isProven = true;
            session.sinceNanos = now();
        }
        storm.streamAccepted(now());
        if (storm.expectsSlowAnswers(now())) {
            endSearchFor(session);
        }
        session.leader = leader;
        nodes.term = term;
        leaderNamed(route, leader, term);
        if (route == nodes.route(nodes.home()) && !storm.isRecovering()) {
            bringViewsHome();
        }
    }

    public void requestsAnswered(int count) {
        if (rate.add(count)) {
            placeSession();
        }
    }

    public void keepAliveAnswered(Duration roundTrip) {
        storm.keepAliveAnswered(roundTrip, now());
        placeSession();
    }

    /**
     * Records that the session's stream has ended, and returns the delay before it reconnects. The delay is jitter: all sessions
     * end when their leader is lost, and those that only renew their lease need not reconnect at the same moment.
     */
    public Duration sessionFailed(Route route, CallFailure failure, boolean connected, Duration ttl) {
        long now = now();
        storm.streamEnded(now);
        session.leader = "";
        leaderNamed(route, failure.error().getLeader(), failure.error().getTerm());
        session.leader = nodes.leader;
        // The session is urgent if it cannot afford another attempt at this node: a node without a leader delays its
        // answer to the next hello by about Times.OUTAGE.
        boolean urgent = session.urgentNanos - now < RoutingTimeouts.OUTAGE.toNanos();
        Duration wait = urgent && storm.expectsSlowAnswers(now)
                ? RoutingTimeouts.SHORT_ELECTION_WAIT
                : RoutingTimeouts.ELECTION_WAIT;
        if (lacksLeader(route, failure)
                && route.isProven
                && route.address().equals(nodes.home())
                && !storm.lacksStreamFor(wait, now)) {
            long longest = Math.min(ttl.toNanos() / 20, RoutingTimeouts.SHORT_ELECTION_WAIT.toNanos());
            return Duration.ofNanos(urgent || rate.isBusy() ? 0 : random.nextLong(longest + 1));
        }
        if (!SESSION_ERRORS.contains(failure.error().getReason())) {
            failed(route, failure, connected);
        }
        return Duration.ZERO;
    }

    /** Selects the route for the next stream of the views. */
    public Route routeViews(RoutedTraffic traffic) {
        views = traffic;
        return route(views, nodes.home());
    }

    /** Records that the views have received a frame from an up-to-date node. */
    public void viewsWork() {
        placement.check(views, false);
        closeSpareRoutes();
    }

    /** Looks for another node for the views, because the current one has refused a view for lack of memory. */
    public void viewRefused() {
        placement.findCapacity(views);
    }

    private void placeSession() {
        if (!storm.isRecovering()) {
            placement.check(session, rate.isBusy());
        }
        closeSpareRoutes();
    }

    private void bringViewsHome() {
        if (views.route != null && views.route != nodes.route(nodes.home())) {
            views.restart.run();
        }
    }

    // ---- any traffic ------------------------------------------------------------------------------------------------

    /** Returns the route for the next attempt. If the route is unchanged, the time that the traffic has waited keeps counting. */
    public Route route(RoutedTraffic traffic, String address) {
        Route route = nodes.route(address);
        if (route != traffic.route) {
            ended(traffic);
            traffic.route = route;
        }
        traffic.leader = nodes.leader;
        return route;
    }

    /**
     * Records that the traffic is waiting, or still waiting, for an answer. The wait starts no {@link SlowNodeSearch} before
     * {@code slack} has passed.
     */
    public void awaits(RoutedTraffic traffic, Duration slack) {
        if (waiting.add(traffic)) {
            traffic.sinceNanos = now();
        }
        traffic.urgentNanos = now() + slack.toNanos();
        if (search == null) {
            wakeAfter(untilSearch(traffic));
        }
    }

    /** Records that the awaited answer has arrived, and updates the response time estimate. */
    public void served(RoutedTraffic traffic) {
        if (waiting.contains(traffic)) {
            // Cap the sample, so that one slow answer, as in a failover, at most doubles the probe interval (the step).
            roundTripNanos = Math.max(Math.min(now() - traffic.sinceNanos, step().toNanos()), roundTripNanos / 4);
            patience = RoutingTimeouts.PATIENCE;
            stopWaiting(traffic);
        }
    }

    /**
     * Records that a write outside the session has succeeded on the route. This shows that the node works and that other calls on the
     * route are merely queued, so a {@link SlowNodeSearch} for one of them ends.
     */
    public void written(Route route) {
        route.writtenNanos = now();
        if (search != null && search.subject != session && search.suspect.route == route) {
            endSearchFor(search.subject);
        }
    }

    /** Records that the traffic no longer needs its route. */
    public void ended(RoutedTraffic traffic) {
        traffic.route = null;
        stopWaiting(traffic);
    }

    private void stopWaiting(RoutedTraffic traffic) {
        waiting.remove(traffic);
        endSearchFor(traffic);
    }

    private void endSearchFor(RoutedTraffic traffic) {
        if (search != null && search.subject == traffic) {
            search = null;
            wakeAfter(step().toNanos());
        }
        closeSpareRoutes();
    }

    /** Records that the node has sent something on the route. */
    public void heard(Route route) {
        route.isHeard = true;
        route.heardNanos = now();
    }

    /**
     * Handles a failure on the route: the node has not answered, or has refused something that another node may be able to do.
     *
     * @param connected whether the connection exists, or is being established
     */
    public void failed(Route route, CallFailure failure, boolean connected) {
        long now = now();
        String address = route.address();
        boolean timedOut = !failure.answered() && failure.delivered() && connected;
        boolean searched = search == null ? isSearchNear(route) : search.overrules(route, now);
        boolean excused = lacksLeader(route, failure) ? searched || now - newTermUntilNanos < 0 : searched && timedOut;
        if (excused || !nodes.isCurrent(route)) {
            return;
        }
        boolean wasReset = route.isProven && route.isEstablished(now) && failure.delivered() && !connected;
        route.isProven = false;
        Duration minAge =
                storm.expectsSlowAnswers(now) ? RoutingTimeouts.STORM_PATIENCE : RoutingTimeouts.MIN_CONNECTION_AGE;
        boolean mayReachAnother = (nodes.isShared(address) && now - route.createdNanos >= minAge.toNanos())
                || (failure.answered()
                        && HostResolver.isName(address)
                        && nodes.nextAfter(address).equals(address));
        // Keep the connection to a node that has just responded: the node is only slow, and a new handshake for each
        // slow call would add load. Replace a failed channel, because gRPC would delay its calls by a longer backoff.
        boolean alive = failure.answered() || (timedOut && now - route.heardNanos < RoutingTimeouts.AVOID.toNanos());
        if (mayReachAnother || !alive) {
            nodes.retire(address);
        }
        if (failure.answered()) {
            nodes.leave(address);
        } else if (nodes.addresses().contains(address) && !(wasReset && retriesAfterReset)) {
            nodes.drop(address);
            actions.refreshMembers();
        }
        closeSpareRoutes();
    }

    /**
     * Returns whether the route's address may lead to several nodes, and a {@link SlowNodeSearch} on the route is about to start.
     * Waiting for that search is better than reconnecting, because a new connection to such an address may reach a dead node.
     */
    private boolean isSearchNear(Route route) {
        return nodes.isShared(route.address())
                && waiting.stream()
                        .anyMatch(traffic -> traffic.route == route && untilSearch(traffic) <= step().toNanos());
    }

    /**
     * Returns whether the failure only shows that a healthy node has no leader at the moment. UNAVAILABLE from a former leader does
     * not count: that node is probably stopping, or cannot reach its successor.
     */
    private boolean lacksLeader(Route route, CallFailure failure) {
        Error error = failure.error();
        return failure.answered()
                && ELECTION_ERRORS.contains(error.getReason())
                && !error.getTryAnotherNode()
                && !(error.getReason() == Reason.REASON_UNAVAILABLE && nodes.wasJustDeposed(route.address()));
    }

    /** Records that a hedged call got its result from {@code winner}, and not from {@code first}, which it asked first. */
    public void outrun(String first, String winner) {
        if (first.equals(nodes.home()) && now() - newTermUntilNanos >= 0) {
            nodes.moveHome(winner);
        }
        if (first.equals(nodes.leader)) {
            nodes.avoid(first);
            nodes.hasLeaderFailed = true;
        }
    }

    // ---- leader and members -----------------------------------------------------------------------------------------

    /** Records the leader that an answer has named. {@code leader} is empty and {@code term} is 0 if the answer has none. */
    public void leaderNamed(Route route, String leader, long term) {
        if (!leader.isEmpty()) {
            learnLeader(route, leader, term);
            followLeader();
        }
    }

    private void learnLeader(Route route, String leader, long term) {
        route.leader = leader;
        if (nodes.leaderNamed(leader, term)) {
            newTermUntilNanos = now() + RoutingTimeouts.NEW_TERM.toNanos();
            // Restart the waiting times, so that time spent on the former leader is not blamed on another node.
            waiting.forEach(traffic -> traffic.sinceNanos = now());
        }
        if (!nodes.addresses().contains(leader)) {
            actions.refreshMembers();
        }
    }

    /** Restarts all traffic that is still waiting for an answer and was routed under a former leader. */
    private void followLeader() {
        for (RoutedTraffic traffic : List.copyOf(waiting)) {
            boolean outdated = !traffic.leader.isEmpty() && !traffic.leader.equals(nodes.leader);
            traffic.leader = nodes.leader;
            if (outdated) {
                traffic.restart.run();
            }
        }
    }

    /** Forgets the leader and the term, because the client has switched to another cluster. */
    public void clusterChanged() {
        nodes.leader = "";
        nodes.term = 0;
    }

    /**
     * Handles the periodic check of the client certificate. Only new connections present a replaced certificate, so each check
     * continues the {@link CertificateRollover}. Running calls finish on the old connections, and {@link StreamRebalancer} moves the
     * streams.
     *
     * @param replaced whether the certificate differs from that of the previous check
     */
    public void certificateChecked(boolean replaced) {
        if (replaced) {
            certificateChange.begin();
        }
        certificateChange.probeSuccessors(this::closeSpareRoutes);
    }

    /** Records the members of the cluster, and drops all other addresses except the configured endpoints. */
    public void membersReported(Collection<String> members) {
        nodes.retain(members);
        closeSpareRoutes();
    }

    /**
     * Records whether a member answers at its address, and adds the address if so. The connection of the check is closed, because
     * none is needed until the client selects the member.
     */
    public void memberChecked(String address, boolean answers) {
        nodes.retire(address);
        closeSpareRoutes();
        if (answers) {
            nodes.add(address);
            placeSession();
        }
    }

    // ---- searches ---------------------------------------------------------------------------------------------------

    /** Handles the timer set by {@link RouterEffects#wakeAfter}: starts a search that is due, and sends the next probes. */
    public void tick() {
        wakeNanos = null;
        if (search == null) {
            for (RoutedTraffic call : waiting) {
                if (call != session && call.route != null && call.route.writtenNanos - call.sinceNanos > 0) {
                    call.sinceNanos = call.route.writtenNanos;
                }
            }
            waiting.stream().min(Comparator.comparingLong(this::untilSearch)).ifPresent(this::searchWhenDue);
        }
        SlowNodeSearch current = search;
        if (current != null) {
            boolean eager = current.subject == session && rate.isBusy() && !nodes.isShared(nodes.home());
            for (SlowNodeSearch.Probe probe : current.nextRound(now(), eager)) {
                actions.probe(probe.route, report -> probed(current, probe, report));
            }
            wakeAfter(current.pause(now()).toNanos());
        }
    }

    private void searchWhenDue(RoutedTraffic traffic) {
        long remaining = untilSearch(traffic);
        if (remaining > 0) {
            wakeAfter(remaining);
        } else if (traffic.route != null) {
            Duration scaled = RoutingTimeouts.clamp(step().multipliedBy(4), patience, RoutingTimeouts.MAX_PATIENCE);
            search = new SlowNodeSearch(traffic, traffic.route, nodes, step(), scaled, now());
        }
    }

    private long untilSearch(RoutedTraffic traffic) {
        long now = now();
        Duration usual = traffic.route != null && traffic.route.isEstablished(now) ? step() : RoutingTimeouts.PATIENCE;
        boolean atFormerLeader = traffic.route != null && nodes.wasJustDeposed(traffic.route.address());
        Duration allowed = traffic == session && !atFormerLeader && storm.expectsSlowAnswers(now)
                ? RoutingTimeouts.STORM_PATIENCE
                : usual;
        long remaining = Math.max(traffic.urgentNanos - now, traffic.sinceNanos + allowed.toNanos() - now);
        // Delay the search if the node has just reported the new leader. That node is serving all reconnecting clients,
        // and their probes would slow it down further.
        boolean knowsNewLeader = traffic.route != null
                && !atFormerLeader
                && !nodes.leader.isEmpty()
                && traffic.route.leader.equals(nodes.leader);
        return knowsNewLeader ? Math.max(remaining, newTermUntilNanos - now) : remaining;
    }

    private Duration step() {
        return RoutingTimeouts.clamp(
                Duration.ofNanos(2 * roundTripNanos), RoutingTimeouts.STEP, RoutingTimeouts.MAX_STEP);
    }

    private void probed(SlowNodeSearch source, SlowNodeSearch.Probe probe, ProbeResult report) {
        probe.completed(report, now());
        if (report.state() != ProbeResult.State.UNREACHABLE) {
            heard(probe.route);
        } else if (probe != source.suspect) {
            nodes.giveUp(probe.route);
        }
        if (source == search && !report.leader().isEmpty()) {
            if (source.suspect.route.leader.isEmpty()) {
                source.suspect.route.leader = source.subject.leader;
            }
            learnLeader(probe.route, report.leader(), report.term());
            if (source.convicts(probe)) {
                move(source.suspect.route, probe.route, source.isSilent(now()));
            }
            followLeader();
        }
        closeSpareRoutes();
    }

    /** Makes the node of the route {@code to} the home node, and restarts there the traffic that used the route {@code from}. */
    private void move(Route from, Route to, boolean silent) {
        search = null;
        patience =
                RoutingTimeouts.clamp(patience.multipliedBy(2), RoutingTimeouts.PATIENCE, RoutingTimeouts.MAX_PATIENCE);
        if (silent) {
            nodes.giveUp(from);
        }
        nodes.adopt(to);
        to.isProven = true;
        List<RoutedTraffic> calls = waiting.stream()
                .filter(call -> call != session && call.route == from)
                .toList();
        if (session.route == from) {
            storm.streamEnded(now());
            session.restart.run();
        }
        calls.forEach(call -> call.restart.run());
        bringViewsHome();
    }

    private void wakeAfter(long nanos) {
        long due = now() + Math.max(0, nanos);
        if (wakeNanos == null || due - wakeNanos < 0) {
            wakeNanos = due;
            actions.wakeAfter(Duration.ofNanos(Math.max(0, nanos)));
        }
    }

    private void closeSpareRoutes() {
        for (Route route : List.copyOf(nodes.spareRoutes)) {
            boolean used = route == session.route
                    || route == views.route
                    || route == placement.target
                    || certificateChange.uses(route)
                    || (search != null && search.uses(route))
                    || waiting.stream().anyMatch(call -> call.route == route);
            if (!used) {
                nodes.spareRoutes.remove(route);
                actions.close(route);
            }
        }
    }

    private long now() {
        return clock.getAsLong();
    }
}
