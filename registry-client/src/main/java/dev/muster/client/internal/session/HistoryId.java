// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

/**
 * Identifies a history of the registry: a cluster and one of its epochs. Incarnations and revisions are valid only
 * within one history. Immutable.
 *
 * @param clusterId the id of the cluster; empty if none is known yet
 * @param epochId the id of the epoch
 */
public record HistoryId(String clusterId, long epochId) {
    public static final HistoryId NONE = new HistoryId("", 0);
}
