// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

/**
 * The identity of a node. Immutable.
 *
 * @param node the name
 * @param storageId the id of the data folder
 * @param groupId the Raft group, which is part of resume tokens
 * @param version the release
 */
public record NodeInfo(String node, String storageId, String groupId, String version) {}
