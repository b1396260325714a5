// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static dev.muster.tests.namespaces.Case.Claim.BOUNDED_WRITES;
import static dev.muster.tests.namespaces.Case.Claim.CLEAN_STATUS;
import static dev.muster.tests.namespaces.Case.Claim.FAILOVER;
import static dev.muster.tests.namespaces.Case.Claim.NAMES_MTU;
import static dev.muster.tests.namespaces.Case.Claim.NO_ELECTION;
import static dev.muster.tests.namespaces.Case.Claim.NO_SERIES;
import static dev.muster.tests.namespaces.Case.Claim.OUTAGE;
import static dev.muster.tests.namespaces.Case.Claim.OVERLOAD;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A fault, and what has to hold besides that no write, and no lease or lock with the default ttl, is lost. */
record Case(String name, Consumer<Faults> fault, Set<Claim> claims) {
    private static final String BALANCED = "lb-";

    /** Those that {@linkplain #needsRest need rest} come before the first election, so that a whole run never waits. */
    private static final List<Case> ALL = List.of(
            of("delay", Faults::delay, NO_ELECTION),
            of("pauses", Faults::pauseLeaderRepeatedly, NO_ELECTION),
            of("loss", Faults::loseFivePercent, NO_ELECTION),
            of("one-link", faults -> faults.cutLink(""), NO_ELECTION),
            // The case after a thin link gives the election timeouts the time to return.
            of("thin-link", Faults::fillThinLink, NO_ELECTION),
            of("nat-restart", Faults::killConnectionsOfClients),
            of("leader-gone", faults -> faults.lose(faults.leader), FAILOVER),
            of("mtu", Faults::dropLargePackets, BOUNDED_WRITES),
            of("lb-follower-gone", faults -> faults.lose(faults.follower), BOUNDED_WRITES),
            of("leader-frozen", Faults::freezeLeader, FAILOVER),
            of("lb-follower-cut-off", faults -> faults.cutOff(faults.follower), BOUNDED_WRITES),
            of("lb-leader-gone", faults -> faults.lose(faults.leader), BOUNDED_WRITES, FAILOVER),
            of("thin-leader", faults -> faults.fillQueues(faults.leader), NO_SERIES),
            of("forwarding", faults -> faults.cutLink("tcp dport " + Lab.CLIENT_PORT)),
            of("follower-gone", faults -> faults.lose(faults.follower)),
            of("client-port", Faults::blockClientPort, BOUNDED_WRITES),
            of("firewall-restart", Faults::killConnectionsBetweenNodes, CLEAN_STATUS),
            of("delay-leader-gone", Faults::loseDistantLeader, FAILOVER),
            of("follower-cut-off", faults -> faults.cutOff(faults.follower)),
            of("dead-flows", Faults::killEntryConnection, BOUNDED_WRITES),
            of("leader-cut-off", faults -> faults.cutOff(faults.leader), FAILOVER),
            of("one-way", Faults::deafenLeader, FAILOVER),
            of("flapping", Faults::flap),
            of("leader-killed", Faults::killLeader, FAILOVER),
            of("all-cut-off", faults -> faults.cutAllLinks(""), OUTAGE),
            of("raft-ports", faults -> faults.cutAllLinks("tcp dport " + Lab.RAFT_PORT), OUTAGE),
            of("mtu-all", Faults::dropLargePacketsOfAllNodes, NAMES_MTU, OVERLOAD),
            of(
                    "thin-all",
                    faults -> faults.fillQueues(faults.leader, faults.follower, faults.otherFollower),
                    NO_SERIES,
                    OVERLOAD));

    enum Claim {
        /** The term stays. */
        NO_ELECTION,
        /** The term rises by one at most. */
        NO_SERIES,
        /** No node can carry the traffic, so holders may lose their locks. */
        OVERLOAD,
        /** No write can succeed, so the check of false health has to apply, and holders may lose their locks. */
        OUTAGE,
        /** Another node becomes the leader. */
        FAILOVER,
        /** No write of any client waits longer than 6 s. */
        BOUNDED_WRITES,
        /** After 15 s, {@code muster status} finds no problem, although the fault lasts. */
        CLEAN_STATUS,
        /** After 20 s, {@code muster status} names the MTU as the cause. */
        NAMES_MTU
    }

    private static Case of(String name, Consumer<Faults> fault, Claim... claims) {
        return new Case(name, fault, Set.of(claims));
    }

    /** Returns the cases with these names, which commas separate, or all for an empty text. */
    static List<Case> select(String names) {
        return names.isEmpty()
                ? ALL
                : Stream.of(names.split(",", -1)).map(Case::named).toList();
    }

    private static Case named(String name) {
        return ALL.stream()
                .filter(known -> known.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("case: " + name + " (expected: one of " + ALL + ")"));
    }

    /** Returns whether the clients know only the address of a load balancer. */
    boolean isBalanced() {
        return name.startsWith(BALANCED);
    }

    boolean mayLoseLocks() {
        return claims.contains(OVERLOAD) || claims.contains(OUTAGE);
    }

    /** Returns whether the case is about the quick election for a lost host, which nodes allow once a minute. */
    boolean needsRest() {
        return claims.contains(NO_ELECTION) || name.equals("leader-gone");
    }

    @Override
    public String toString() {
        return name;
    }
}
