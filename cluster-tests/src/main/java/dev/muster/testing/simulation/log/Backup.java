// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.core.RegistryState;
import dev.muster.server.replica.StateAtLogPosition;

/** The committed state of a cluster at one moment, encoded as in a backup file. Immutable. */
public final class Backup {
    private final Snapshot snapshot;

    /** A restored node has the backup as its first snapshot, in term 1 at index 1. */
    Backup(RegistryState state) {
        this.snapshot = Snapshot.of(new StateAtLogPosition(state, 1, 1));
    }

    /** Decodes the state. */
    public RegistryState state() {
        return snapshot.read().state();
    }

    Snapshot snapshot() {
        return snapshot;
    }
}
