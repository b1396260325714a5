// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import dev.muster.client.internal.routing.ProbeResult.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds out why an answer is overdue. It probes the node that should answer (the suspect) on the same connection. If the probe is
 * not answered either, or the wait gets long, it probes other nodes (witnesses) on additional connections. The cause may be
 * overload, so no node is asked again before it has answered, and all delays grow.
 */
final class SlowNodeSearch {
    static final int MAX_WITNESSES = 10;

    /**
     * Once this many other nodes (witnesses) have been probed, the delay before each further one grows. Several quick attempts are
     * needed because, behind a load balancer, every third connection may reach the faulty node again.
     */
    private static final int QUICK_WITNESSES = 5;

    /** The probes on one route. */
    static final class Probe {
        final Route route;
        private ProbeResult report = new ProbeResult(State.UNREACHABLE);
        private long askedNanos;
        private boolean isPending;
        /** The minimum interval between two probes: twice the last round trip, unless that included a handshake. */
        private long restNanos;

        Probe(Route route) {
            this.route = route;
        }

        void completed(ProbeResult result, long now) {
            restNanos = result.state() == State.UNREACHABLE || report.state() == State.UNREACHABLE
                    ? 0
                    : 2 * (now - askedNanos);
            isPending = false;
            report = result;
        }
    }

    final RoutedTraffic subject;
    final Probe suspect;
    private final NodeAddressTable nodes;
    private final Duration step;
    private final Duration patience;
    private final long startNanos;
    private final List<Probe> witnesses = new ArrayList<>();
    private int openedWitnesses;
    private long nextWitnessNanos;
    private long witnessPauseNanos;

    SlowNodeSearch(
            RoutedTraffic subject, Route route, NodeAddressTable nodes, Duration step, Duration patience, long now) {
        this.subject = subject;
        this.suspect = new Probe(route);
        this.nodes = nodes;
        this.step = step;
        this.patience = patience;
        this.startNanos = route.isEstablished(now) ? now : now - RoutingTimeouts.PATIENCE.toNanos();
        // Wait longer between witnesses at distinct addresses: a second node rarely fails at the same time, so its
        // handshake gets more time.
        this.witnessPauseNanos =
                Math.max((nodes.isShared(route.address()) ? 2 : 6) * step.toNanos(), (now - startNanos) / 3);
        this.nextWitnessNanos = now + step.toNanos();
    }

    /**
     * Returns the probes to send now. With {@code eager}, other nodes (witnesses) are probed early, even if the slow node (the suspect)
     * answers its probes.
     */
    List<Probe> nextRound(long now, boolean eager) {
        witnesses.removeIf(witness -> !witness.isPending && witness.report.state() == State.UNREACHABLE);
        List<Probe> due = new ArrayList<>(List.of(suspect));
        // Probe other nodes earlier if the slow node is not ready and its address may lead to several nodes, because it
        // may take several connections to reach another one.
        boolean early = suspect.report.state() == State.NOT_READY && nodes.isShared(suspect.route.address());
        if (eager || isSilent(now) || now - subject.sinceNanos >= patienceNanos() / (early ? 2 : 1)) {
            if (now - nextWitnessNanos >= holdBackNanos()
                    && openedWitnesses < MAX_WITNESSES
                    && witnesses.stream().noneMatch(witness -> isUseful(witness) || isElecting(witness, now))) {
                nextWitness(now).ifPresent(route -> {
                    witnesses.add(new Probe(route));
                    openedWitnesses++;
                    nextWitnessNanos = now + witnessPauseNanos;
                    if (openedWitnesses >= QUICK_WITNESSES) {
                        witnessPauseNanos += witnessPauseNanos / 2;
                    }
                });
            }
            due.addAll(witnesses);
        }
        due.removeIf(probe -> probe.isPending || (probe.restNanos > 0 && now - probe.askedNanos < probe.restNanos));
        for (Probe probe : due) {
            probe.isPending = true;
            probe.askedNanos = now;
        }
        return due;
    }

    /**
     * Returns the extra delay before the next connection to an address that may lead to several nodes. It grows if another node has no
     * leader either, which indicates an election, and if several handshakes are unanswered, which indicates overload. In both cases,
     * further handshakes from all clients would delay the recovery.
     */
    private long holdBackNanos() {
        if (!nodes.isShared(suspect.route.address())) {
            return 0;
        }
        long unanswered = witnesses.stream()
                .filter(witness -> witness.report.state() == State.UNREACHABLE)
                .count();
        long otherNodes = witnesses.stream()
                .map(witness -> witness.report.node())
                .filter(node -> !node.isEmpty() && !node.equals(suspect.report.node()))
                .count();
        return (Math.max(0, unanswered - 1) + 2 * otherNodes) * RoutingTimeouts.WITNESS_HOLD_BACK.toNanos();
    }

    Duration pause(long now) {
        return RoutingTimeouts.clamp(
                Duration.ofNanos(now - startNanos)
                        .minus(RoutingTimeouts.ELECTION)
                        .dividedBy(4),
                step,
                RoutingTimeouts.PROBE_TIMEOUT);
    }

    /**
     * Returns the route to the next node to probe for comparison (a witness); empty if none is left. If the slow node answers probes,
     * the leader is preferred: only the leader's answer proves at once that the slow node is at fault.
     */
    private Optional<Route> nextWitness(long now) {
        String address = suspect.route.address();
        boolean mayReconnect = nodes.isShared(address) || (isMute(now) && !isWitness(address));
        return Stream.concat(
                        Stream.of(nodes.home(), isSilent(now) ? nodes.home() : nodes.leaderOrHome()),
                        nodes.inTurnAfter(address).stream())
                .map(nodes::route)
                .filter(route -> !uses(route))
                .findFirst()
                .or(() -> mayReconnect ? Optional.of(nodes.spareRoute(address)) : Optional.empty());
    }

    /**
     * Returns whether the client could move to the node that this probe has reached. A new connection may have reached the slow node
     * again, which helps only if the first connection is dead.
     */
    private boolean isUseful(Probe witness) {
        ProbeResult report = witness.report;
        boolean isSuspect = report.node().equals(suspect.report.node()) && !isSilent(witness.askedNanos);
        return report.state() == State.LEADS || (!isSuspect && (report.serves() || report.state() == State.DEGRADED));
    }

    /**
     * Returns whether the probed node is in an election, so that no further node needs to be probed. A node enters a later term only
     * with the support of a majority, so it will learn of the new leader as early as any other node.
     */
    private boolean isElecting(Probe witness, long now) {
        return witness.report.term() > nodes.term && now - startNanos < RoutingTimeouts.ELECTION.toNanos();
    }

    /**
     * Returns whether the answer to this probe of another node justifies moving the client to that node. Waiting times are measured
     * only up to when the probe was sent: if this process was paused since then, the slow node's answer may have arrived and still be
     * unread.
     */
    boolean convicts(Probe witness) {
        long asked = witness.askedNanos;
        if (witness == suspect
                || nodes.leader.isEmpty()
                || !witness.report.leader().equals(nodes.leader)) {
            return false;
        }
        if (isSilent(asked)) {
            return isBehind() || (isUseful(witness) && isMute(asked));
        }
        if (!isUseful(witness) || (suspect.report.state() == State.LEADS && !isBehind())) {
            return false;
        }
        // Do not trust a follower's report of the leader too early: it keeps reporting a dead leader until its election
        // timeout has passed.
        long waited = asked - subject.sinceNanos;
        boolean leaderLives = witness.report.state() == State.LEADS
                || isBehind()
                || (waited >= RoutingTimeouts.ELECTION.toNanos() && !isWitness(nodes.leader));
        return leaderLives && waited >= patienceNanos();
    }

    /** Returns whether a timeout or a refusal on this route should be ignored, because the search will make a better choice of node. */
    boolean overrules(Route route, long now) {
        boolean answers = suspect.report.term() > 0 && !isSilent(now);
        return route == suspect.route
                && now - startNanos < RoutingTimeouts.PROBE_TIMEOUT.toNanos()
                && (answers || nodes.isShared(route.address()));
    }

    boolean uses(Route route) {
        return route == suspect.route || witnesses.stream().anyMatch(witness -> witness.route == route);
    }

    /**
     * Returns whether the slow node does not answer probes: it has answered none yet, the last probe has failed, or the current one has
     * been unanswered for one step of the search.
     */
    boolean isSilent(long now) {
        return suspect.report.state() == State.UNREACHABLE
                || (suspect.isPending && now - suspect.askedNanos >= step.toNanos());
    }

    /** Returns whether the slow node ignores probes, and has sent nothing else either, for as long as the client waits before moving. */
    private boolean isMute(long now) {
        return isSilent(now) && Math.min(now - subject.sinceNanos, now - suspect.route.heardNanos) >= patienceNanos();
    }

    /** Returns whether the slow node has missed a leader change: the leader that it last reported is not the current one. */
    private boolean isBehind() {
        return !suspect.route.leader.isEmpty() && !suspect.route.leader.equals(nodes.leader);
    }

    private boolean isWitness(String address) {
        return witnesses.stream().anyMatch(witness -> witness.route.address().equals(address));
    }

    /**
     * Returns how long to wait before leaving the slow node. The time is shorter if that node has missed a leader change or has just
     * lost the leadership, because whatever caused that often also prevents it from forwarding requests.
     */
    private long patienceNanos() {
        return patience.toNanos() / (isBehind() || nodes.wasJustDeposed(suspect.route.address()) ? 4 : 1);
    }
}
