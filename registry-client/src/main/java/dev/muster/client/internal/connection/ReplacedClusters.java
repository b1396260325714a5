// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The clusters that the client knows to have been replaced by a restore. Stream handshakes (hellos) and events name a cluster by its
 * cluster id, other responses only by its epoch id, so both kinds of ids are kept. Confined to the event loop.
 */
final class ReplacedClusters {
    /** Beyond this number the oldest ids are forgotten. */
    private static final int MAX_IDS = 4_096;

    private final Set<String> clusterIds = new LinkedHashSet<>();
    private final Set<Long> epochIds = new LinkedHashSet<>();

    void add(ClusterLineage epoch) {
        if (epoch.id() != 0) {
            remember(epochIds, epoch.id());
        }
        if (!epoch.clusterId().isEmpty()) {
            remember(clusterIds, epoch.clusterId());
        }
    }

    void addAncestorsOf(ClusterLineage epoch) {
        epoch.ancestors().forEach(ancestor -> remember(clusterIds, ancestor));
    }

    boolean contains(ClusterLineage epoch) {
        return epochIds.contains(epoch.id()) || clusterIds.contains(epoch.clusterId());
    }

    boolean isEmpty() {
        return clusterIds.isEmpty() && epochIds.isEmpty();
    }

    private static <T> void remember(Set<T> ids, T id) {
        if (ids.add(id) && ids.size() > MAX_IDS) {
            ids.remove(ids.iterator().next());
        }
    }
}
