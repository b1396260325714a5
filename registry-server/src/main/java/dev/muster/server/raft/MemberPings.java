// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Pings the Raft ports of all other members. {@link #run} is called once a second, which keeps an idle connection open to
 * each member: elections need it, see {@link RaftPortPinger}. Health checks use the results. Thread-safe.
 */
final class MemberPings implements AutoCloseable {
    private final RaftPortPinger ports;
    private final Supplier<List<Peer>> others;
    private final Map<Peer, CompletableFuture<Duration>> newest = new ConcurrentHashMap<>();

    /** Creates pings that close {@code ports} at the end. */
    MemberPings(RaftPortPinger ports, Supplier<List<Peer>> others) {
        this.ports = ports;
        this.others = others;
    }

    /** Starts a ping of each member, unless the last one is still waiting for its answer. */
    void run() {
        List<Peer> members = others.get();
        newest.keySet().retainAll(members);
        for (Peer member : members) {
            newest.compute(member, (peer, last) -> last == null || last.isDone() ? ping(peer) : last);
        }
    }

    /** The newest ping of this member, see {@link RaftPortPinger#ping}. */
    CompletableFuture<Duration> newest(Peer member) {
        return newest.computeIfAbsent(member, this::ping);
    }

    private CompletableFuture<Duration> ping(Peer member) {
        return ports.ping(member.raftAddress());
    }

    @Override
    public void close() {
        ports.close();
    }
}
