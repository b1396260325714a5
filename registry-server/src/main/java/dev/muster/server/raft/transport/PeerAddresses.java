// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import dev.muster.server.replica.Peer;
import dev.muster.server.storage.Identity;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Determines the addresses of the members. The configuration of this node takes precedence; for members that it does
 * not name, the address with which they joined applies. An operator can therefore change the address of a host in the
 * configuration, and the membership does not depend on addresses. Immutable.
 */
public final class PeerAddresses {
    private final Map<String, Peer> configured;

    public PeerAddresses(List<Peer> configured) {
        this.configured = configured.stream().collect(Collectors.toUnmodifiableMap(Peer::node, Function.identity()));
    }

    public Peer locate(RaftPeer member) {
        String id = member.getId().toString();
        Peer configuredPeer = configured.get(Identity.nodeOf(id));
        return new Peer(
                Identity.nodeOf(id),
                Identity.storageIdOf(id),
                configuredPeer == null ? member.getAddress() : configuredPeer.raftAddress(),
                configuredPeer == null ? member.getClientAddress() : configuredPeer.clientAddress());
    }

    public static RaftPeer raftPeer(Peer peer) {
        return RaftPeer.newBuilder()
                .setId(peer.node() + "-" + peer.storageId())
                .setAddress(peer.raftAddress())
                .setClientAddress(peer.clientAddress())
                .build();
    }
}
