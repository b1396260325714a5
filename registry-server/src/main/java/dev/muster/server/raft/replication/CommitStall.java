// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What keeps this leader from committing or from replicating. Immutable.
 *
 * @param waited for how long writes have waited without any commit
 * @param stalled the followers that answer heartbeats, but receive no entries
 * @param problem says that writes fail, and why, if the leader cannot commit; otherwise empty
 */
public record CommitStall(Duration waited, List<Peer> stalled, Optional<String> problem) {
    /** The state of a healthy leader, and of any follower. */
    public static final CommitStall NONE = new CommitStall(Duration.ZERO, List.of(), Optional.empty());

    /** Describes that the entries of a leader do not reach these followers. */
    public static String describe(String leader, List<Peer> followers) {
        return followers.stream()
                .map(follower -> follower.node() + " at " + follower.raftAddress())
                .collect(
                        Collectors.joining(
                                " and ",
                                "the heartbeats of " + leader + " reach ",
                                " (Raft), but its log entries do not, even on a new connection; likely cause: a wrong MTU, or a firewall that drops large packets or new connections"));
    }
}
