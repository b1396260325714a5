// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.server.peer.ClientPortTester.Outcome;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds the members that could succeed an unreachable leader, because their client ports answer. Not thread-safe. */
final class ReachableMemberFinder {
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private record Probe(CompletableFuture<Outcome> outcome, long started) {}

    private final Replica replica;
    private final ClientPortTester probes;
    private final Map<Peer, Probe> newest = new HashMap<>();

    ReachableMemberFinder(Replica replica, ClientPortTester probes) {
        this.replica = replica;
        this.probes = probes;
    }

    /** Returns the names of the other followers that have answered lately, and starts the probes that are due. */
    List<String> at(long now) {
        newest.values().removeIf(probe -> now - probe.started() > MAX_AGE.toNanos());
        List<String> reached = new ArrayList<>();
        for (Peer member : replica.members()) {
            if (!member.node().equals(replica.node())
                    && !member.node().equals(replica.leadership().leader())) {
                Probe probe = newest.computeIfAbsent(
                        member, peer -> new Probe(probes.onNewConnection(peer.clientAddress()), now));
                if (probe.outcome().getNow(Outcome.UNREACHABLE) == Outcome.ANSWERED) {
                    reached.add(member.node());
                }
            }
        }
        return reached;
    }
}
