// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import dev.muster.config.HostPort;
import dev.muster.server.raft.timeout.ElectionTimeouts;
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
public record PeerLinkFactory(Supplier<Duration> timeout, PeerAddresses addresses, PeerConnector connector) {
    /** The reply timeout for entries and snapshots, which a slow disk may need. */
    public static final Duration DATA_REPLY_TIMEOUT = Duration.ofSeconds(60);

    public static PeerLinkFactory create(ElectionTimeouts timeouts, PeerAddresses addresses, PeerConnector connector) {
        return new PeerLinkFactory(() -> timeouts.max().multipliedBy(2), addresses, connector);
    }

    /** Creates a connection for heartbeats and votes. */
    public PeerLink controlLink(RaftPeer peer) {
        return link(peer, timeout);
    }

    /** Creates a connection for entries and snapshots. */
    public PeerLink dataLink(RaftPeer peer) {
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
    public static InetSocketAddress parseAddress(String address) {
        HostPort parsed = HostPort.parse(address);
        return InetSocketAddress.createUnresolved(parsed.host(), parsed.port());
    }
}
