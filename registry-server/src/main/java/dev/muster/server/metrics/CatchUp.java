// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Reason;

/**
 * Knows whether this node has been ready once since its start. Until then its state is older than what readers have seen of it,
 * and can be empty. Thread-safe.
 */
public final class CatchUp {
    private final Probes probes;
    private volatile boolean wasReady;

    public CatchUp(Probes probes) {
        this.probes = probes;
    }

    /** Fails with UNAVAILABLE if the node has not caught up yet. */
    public void check() {
        wasReady = wasReady || probes.ready().stream().allMatch(Probes.Check::passed);
        if (!wasReady) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE, "this node has not caught up since its start; ask another one");
        }
    }
}
