// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.v1.Member;

/**
 * A member of the cluster. Immutable.
 *
 * @param node its node name
 * @param storageId the random id of its data folder, created when the folder was formatted
 * @param raftAddress host:port of its Raft port
 * @param clientAddress host:port of its client port
 */
public record Peer(String node, String storageId, String raftAddress, String clientAddress) {
    /** This member as the API shows it while the node with this name leads. */
    public Member toMember(String leader) {
        return Member.newBuilder()
                .setNode(node)
                .setStorageId(storageId)
                .setAddress(clientAddress)
                .setRaftAddress(raftAddress)
                .setLeader(node.equals(leader))
                .build();
    }
}
