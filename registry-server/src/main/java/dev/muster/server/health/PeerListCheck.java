// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.replica.Peer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Warns when the members of the cluster differ from the setting {@code peers} of this node, once for each change of the
 * members. Confined to one thread.
 */
public final class PeerListCheck {
    private final SortedSet<String> configured;
    private final Consumer<String> warn;
    private SortedSet<String> lastMembers;

    /** {@code configured} is the setting {@code peers}; {@code warn} receives the warnings. */
    public PeerListCheck(List<Peer> configured, Consumer<String> warn) {
        this.configured = names(configured);
        this.warn = warn;
        this.lastMembers = this.configured;
    }

    /** Compares the members with the setting. An empty list means that the members are unknown, and is ignored. */
    public void check(List<Peer> members) {
        SortedSet<String> names = names(members);
        if (names.isEmpty() || names.equals(lastMembers)) {
            return;
        }
        lastMembers = names;
        if (!names.equals(configured)) {
            warn.accept("`peers` names " + String.join(", ", configured) + ", but the members are "
                    + String.join(", ", names)
                    + "; `peers` does not change the members: correct it, or change the members with 'muster members'");
        }
    }

    private static SortedSet<String> names(List<Peer> peers) {
        return peers.stream().map(Peer::node).collect(Collectors.toCollection(TreeSet::new));
    }
}
