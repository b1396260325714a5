// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.config.HostPort;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLink;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Creates the connections to other nodes. Immutable.
 *
 * @param timeout the connect timeout, and the reply timeout of connections for short messages
 * @param addresses the addresses of the other nodes
 * @param connector makes the connections
 */
record PeerLinkFactory(Supplier<Duration> timeout, PeerAddresses addresses, PeerConnector connector) {
    /** The reply timeout for entries and snapshots, which a slow disk may need. */
    static final Duration DATA_REPLY_TIMEOUT = Duration.ofSeconds(60);

    static PeerLinkFactory create(ElectionTimeouts timeouts, PeerAddresses addresses, PeerConnector connector) {
        return new PeerLinkFactory(() -> timeouts.max().multipliedBy(2), addresses, connector);
    }

    /** Creates a connection for heartbeats and votes. */
    PeerLink controlLink(RaftPeer peer) {
        return link(peer, timeout);
    }

    /** Creates a connection for entries and snapshots. */
    PeerLink dataLink(RaftPeer peer) {
        return link(peer, () -> DATA_REPLY_TIMEOUT);
    }

    private PeerLink link(RaftPeer peer, Supplier<Duration> replyTimeout) {
        return new PeerLink(
                parseAddress(addresses.locate(peer).raftAddress()),
                connector,
                () -> (int) timeout.get().toMillis(),
                () -> (int) replyTimeout.get().toMillis());
    }

    /**
     * Parses {@code host:port}. The address is unresolved: each new connection resolves the host name, and the JVM
     * caches the result.
     */
    static InetSocketAddress parseAddress(String address) {
        HostPort parsed = HostPort.parse(address);
        return InetSocketAddress.createUnresolved(parsed.host(), parsed.port());
    }
}
