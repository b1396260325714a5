// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.hash.Fingerprint;
import dev.muster.internal.v1.Settings;

/**
 * The identity and the settings that a cluster is created with. Immutable.
 *
 * @param clusterId empty before the first command
 * @param epochId the random id of the epoch: the history since the cluster was created or restored
 * @param epochOrdinal the number of the epoch; see {@link EpochPosition}
 * @param settings the settings that {@code Registry#apply} uses
 * @param fingerprint of all other components
 */
record ClusterIdentity(String clusterId, long epochId, long epochOrdinal, Settings settings, long fingerprint) {
    static final ClusterIdentity NONE = of("", 0, 0, Settings.getDefaultInstance());

    static ClusterIdentity of(String clusterId, long epochId, long epochOrdinal, Settings settings) {
        long fingerprint = Fingerprint.mix(Fingerprint.of(clusterId), epochId, epochOrdinal, Fingerprint.of(settings));
        return new ClusterIdentity(clusterId, epochId, epochOrdinal, settings, fingerprint);
    }
}
