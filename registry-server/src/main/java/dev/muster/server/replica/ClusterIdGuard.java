// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.core.Rejection;
import dev.muster.v1.Reason;

/**
 * Rejects requests with UNAVAILABLE while a starting node has no cluster id yet. Otherwise the node would report that
 * the client expects another cluster, and the client would end its stream permanently, or accept older lists of
 * instances. Stateless.
 */
public final class ClusterIdGuard {
    private ClusterIdGuard() {}

    /** Throws UNAVAILABLE if this id of the node's cluster is empty. Call it before a comparison with the id of a client. */
    public static void check(String clusterId) {
        if (clusterId.isEmpty()) {
            throw Rejection.of(Reason.REASON_UNAVAILABLE, "this node has no state yet; use another one, or try again");
        }
    }
}
