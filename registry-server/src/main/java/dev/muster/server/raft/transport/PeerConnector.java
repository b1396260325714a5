// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pool of idle connections to each other node, and the {@link PeerSecurity} that protects new connections. All
 * {@link PeerLink}s of a node share it. Connections are opened in advance because a TLS handshake takes longer than a
 * vote, and competes with the handshakes of clients during a failover. Thread-safe.
 */
public final class PeerConnector implements Closeable {
    /**
     * The number of idle connections per peer. A new leader needs one for heartbeats and one for entries, while a ping
     * may use the third.
     */
    static final int IDLE_CONNECTIONS = 3;

    /** One idle connection is replaced this often, so that certificates that are not accepted any more are noticed. */
    private static final long RENEWAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final PeerSecurity security;

    /** The idle connections by address. They are used round-robin, so that the pings test each of them. */
    @GuardedBy("this")
    private final Map<InetSocketAddress, Deque<Connection>> idle = new HashMap<>();

    @GuardedBy("this")
    private boolean closed;

    /** Creates a connector whose connections are protected by {@code security}. */
    public PeerConnector(PeerSecurity security) {
        this.security = security;
    }

    /** Returns what protects the connections. */
    public PeerSecurity security() {
        return security;
    }

    /**
     * Opens one further idle connection if there are too few, or if one is due to be replaced because of its age.
     * Blocks until the peer has answered on the new connection.
     */
    public void replenish(InetSocketAddress address, int timeoutMillis) throws IOException {
        if (needsConnection(address)) {
            try (PeerLink link = new PeerLink(address, this, timeoutMillis, timeoutMillis)) {
                link.replace();
                // With TLS 1.3, only an answer shows that the other side has accepted the certificate.
                var _ = link.ping(PingRequestType.HEALTH, new byte[0]);
                link.release();
            }
        }
    }

    private synchronized boolean needsConnection(InetSocketAddress address) {
        Deque<Connection> connections = idleTo(address);
        return connections.size() < IDLE_CONNECTIONS
                || connections.stream().allMatch(connection -> connection.ageNanos() > RENEWAL_NANOS);
    }

    /** Whether a link to this address would find an idle connection. */
    public synchronized boolean hasIdle(InetSocketAddress address) {
        return !idleTo(address).isEmpty();
    }

    /** Removes and returns an idle connection to this address; null if there is none. It may have ended meanwhile. */
    synchronized @Nullable Connection takeIdle(InetSocketAddress address) {
        return idleTo(address).poll();
    }

    /** Takes over a connection on which no reply is pending. */
    synchronized void keepIdle(InetSocketAddress address, Connection connection) {
        Deque<Connection> connections = idleTo(address);
        connections.add(connection);
        if (closed || connections.size() > IDLE_CONNECTIONS) {
            Connection oldest = Collections.max(connections, Comparator.comparingLong(Connection::ageNanos));
            connections.remove(oldest);
            oldest.close();
        }
    }

    /** Closes the idle connections to this address. If one has failed, the others have probably, too. */
    public synchronized void discardIdle(InetSocketAddress address) {
        idleTo(address).forEach(Connection::close);
        idle.remove(address);
    }

    @GuardedBy("this")
    private Deque<Connection> idleTo(InetSocketAddress address) {
        return idle.computeIfAbsent(address, added -> new ArrayDeque<>());
    }

    /** Closes the idle connections. Links can still connect. */
    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(idle.keySet()).forEach(this::discardIdle);
    }
}
