// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The cluster as it will be after the command. Immutable.
 *
 * @param seats the hosts that have answered, each with its node
 * @param peers all members, also those on hosts that do not answer
 * @param isNew whether no host has a node yet
 * @param leaving the node that has to be removed from the members
 */
record Cluster(Survey survey, List<Seat> seats, Peers peers, boolean isNew, Optional<String> leaving) {
    /**
     * A host, and the entry in {@code peers} for the node that runs or will run on it.
     *
     * @param movedFrom the endpoint in {@code peers}, if it does not lead to the host any more
     */
    record Seat(Host host, PeerEntry member, Optional<String> movedFrom) {
        boolean hasMoved() {
            return movedFrom.isPresent();
        }
    }

    List<Host> hosts() {
        return survey.hosts();
    }

    List<Host> hosts(Predicate<Seat> condition) {
        return seats.stream().filter(condition).map(Seat::host).toList();
    }

    PeerEntry memberOn(Host host) {
        return seats.stream()
                .filter(seat -> seat.host().equals(host))
                .findFirst()
                .orElseThrow()
                .member();
    }

    int size() {
        return peers.members().size();
    }

    /** Whether all hosts have answered. */
    boolean isComplete() {
        return survey.absent().isEmpty();
    }

    /** Returns the client port of new nodes. */
    int port() {
        return peers.isEmpty() ? PeerEntry.DEFAULT_PORT : peers.members().get(0).port();
    }
}
