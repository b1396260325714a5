// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

/**
 * The identity of a node. Immutable.
 *
 * @param node the name
 * @param storageId the id of the data folder
 * @param groupId the Raft group, which is part of resume tokens
 * @param version the release
 * @param temporary whether the node deletes its data when it stops
 */
public record NodeInfo(String node, String storageId, String groupId, String version, boolean temporary) {
    /** Describes a node that keeps its data. */
    public NodeInfo(String node, String storageId, String groupId, String version) {
        this(node, storageId, groupId, version, false);
    }
}
