// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.membership;

import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Rejects a membership change after which the currently running members would not be a majority. Stateless. */
final class QuorumRule {
    private QuorumRule() {}

    /** The size of a majority. */
    static int majorityOf(int members) {
        return members / 2 + 1;
    }

    /**
     * Checks a membership change.
     *
     * @param change the change as part of the error message, for instance "remove n3"
     * @param target the members after the change
     * @param answering the nodes that answer now
     * @throws ReplicaException if fewer than a majority of the target members answer
     */
    static void check(String change, List<Peer> target, Collection<Peer> answering) {
        List<Peer> running = target.stream().filter(answering::contains).toList();
        int needed = majorityOf(target.size());
        if (running.size() < needed) {
            throw ReplicaException.of(
                    Reason.REASON_CONFLICT,
                    "cannot " + change + ": the members would be " + names(target) + ", of which " + needed
                            + " have to run, but only " + running.size() + " would: " + names(running) + "; start "
                            + names(target.stream()
                                    .filter(Predicate.not(running::contains))
                                    .toList())
                            + " first, or remove or replace the lost members; nothing was changed");
        }
    }

    static String names(Collection<Peer> peers) {
        return peers.stream().map(Peer::node).sorted().collect(Collectors.joining(", "));
    }
}
