// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import java.util.Locale;

/**
 * A link to another member that carries some traffic and drops other traffic. Immutable.
 *
 * @param peer the name of the member
 * @param lost what does not arrive
 */
public record LinkFault(String peer, Traffic lost) {
    /** A kind of traffic between nodes. */
    public enum Traffic {
        CLIENT_PORT,
        RAFT_PORT,
        LARGE_PACKETS,
        LOG_ENTRIES;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
