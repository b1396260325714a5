// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import dev.muster.config.HostPort;

/**
 * An initial member of the cluster. Immutable.
 *
 * @param name its node name
 * @param client the address at which others reach its client port
 */
public record ConfiguredMember(String name, HostPort client) {
    /** The address at which others reach its Raft port. */
    public HostPort raft() {
        return client.plus(Ports.RAFT_OFFSET);
    }

    @Override
    public String toString() {
        return name + "=" + client;
    }
}
