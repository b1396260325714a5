// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/** The members of a group by name. {@code previous} is empty except during a change. */
public record Configuration(List<String> current, List<String> previous) implements RaftConfiguration {
    @Override
    public RaftPeer getPeer(RaftPeerId id, RaftPeerRole... roles) {
        return current.contains(id.toString()) || previous.contains(id.toString()) ? peer(id.toString()) : null;
    }

    @Override
    public Collection<RaftPeer> getAllPeers(RaftPeerRole role) {
        return Stream.concat(current.stream(), previous.stream())
                .distinct()
                .map(Configuration::peer)
                .toList();
    }

    @Override
    public Collection<RaftPeer> getCurrentPeers(RaftPeerRole roles) {
        return current.stream().map(Configuration::peer).toList();
    }

    @Override
    public Collection<RaftPeer> getPreviousPeers(RaftPeerRole roles) {
        return previous.stream().map(Configuration::peer).toList();
    }

    @Override
    public long getLogEntryIndex() {
        return 0;
    }

    private static RaftPeer peer(String id) {
        return RaftPeer.newBuilder().setId(id).build();
    }
}
