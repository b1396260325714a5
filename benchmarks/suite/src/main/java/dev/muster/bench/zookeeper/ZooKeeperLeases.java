// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.zookeeper;

import dev.muster.bench.system.LeaseRenewer;
import dev.muster.bench.system.Leases;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Renews sessions, which are the leases of ZooKeeper. A session belongs to one connection, is renewed by pings, and
 * owns all ephemeral nodes of the process. Therefore each connection has exactly one lease; the requested number is
 * ignored.
 */
final class ZooKeeperLeases implements Leases {
    private final int port;

    ZooKeeperLeases(int port) {
        this.port = port;
    }

    @Override
    public boolean sharesConnections() {
        return false;
    }

    @Override
    public LeaseRenewer keep(int connections, int each, Duration ttl) throws Exception {
        AtomicReference<@Nullable LeaseRenewer> counter = new AtomicReference<>();
        RawSessions sessions = new RawSessions(port, connections, (int) ttl.toMillis(), (session, header, body) -> {
            LeaseRenewer renewer = counter.get();
            if (header.getXid() == RawSessions.PING && renewer != null) {
                renewer.addRenewed(1);
            }
        });
        LeaseRenewer renewer = LeaseRenewer.start(List.of(new Pings(sessions, connections)), ttl);
        counter.set(renewer);
        return renewer;
    }

    /** Pings all sessions, which share a thread. */
    record Pings(RawSessions sessions, int count) implements LeaseRenewer.Connection {
        @Override
        public void renew(int slot, int slots, LeaseRenewer counter) {
            try {
                for (int i = slot; i < count; i += slots) {
                    sessions.ping(i);
                }
                sessions.check();
            } catch (IOException e) {
                counter.addFailure(e);
            }
        }

        @Override
        public void close() {
            sessions.close();
        }
    }
}
