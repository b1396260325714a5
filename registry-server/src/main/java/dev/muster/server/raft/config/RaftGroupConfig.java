// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.config;

import dev.muster.internal.v1.Genesis;
import dev.muster.server.replica.Peer;
import java.util.List;

/**
 * The Raft group of the cluster and the place of this node in it. Immutable.
 *
 * @param clusterId the id of the cluster; the id of the Raft group is derived from it
 * @param self this node
 * @param listenAddress host:port at which this node listens for peers; may differ from the address at which they reach
 *     it
 * @param founders the members of a new cluster; empty for a node that joined later
 * @param configuredPeers the nodes in the configuration of this node, for their addresses; their storage ids are
 *     unknown
 * @param genesis the identity and the settings of the registry, which the first command of the cluster stores
 */
public record RaftGroupConfig(
        String clusterId,
        Peer self,
        String listenAddress,
        List<Peer> founders,
        List<Peer> configuredPeers,
        Genesis genesis) {
    /** The name of the only Raft group, as log entries, snapshots and resume tokens contain it. */
    public static final String GROUP = "registry";

    public RaftGroupConfig {
        founders = List.copyOf(founders);
        configuredPeers = List.copyOf(configuredPeers);
    }
}
