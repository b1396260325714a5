// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.RegistryState;
import dev.muster.core.hash.Fingerprint;

/**
 * Identifies the history of a cluster within which the sequence numbers of events are valid. A restore begins a new epoch.
 * Immutable.
 *
 * @param clusterId the cluster
 * @param id the random id of the epoch
 * @param ordinal the number of the epoch, which two restores can share
 */
record Epoch(String clusterId, long id, long ordinal) {
    static Epoch of(RegistryState state) {
        return new Epoch(state.clusterId(), state.epochId(), state.epochOrdinal());
    }

    /** A hash over all components, for checksums and tokens. */
    long fingerprint() {
        return Fingerprint.mix(Fingerprint.of(clusterId), id, ordinal);
    }

    /** The name of the folder that contains the files of this epoch. */
    String folderName() {
        return ordinal + "-" + String.format("%016x", id);
    }
}
