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
    /** While the members answer quickly, only one of this many pings tries a new connection. */
    private static final int PINGS_PER_CONNECT = 5;

    /** A slower answer may have lost a packet. Then this many pings all connect, because more packets show a loss sooner. */
    private static final Duration QUICK = Duration.ofMillis(150);

    private static final int CONNECTS_AFTER_DELAY = 20;

    private long runs;
    private long connectsUntil;
    private final RaftPortPinger ports;
    private final Supplier<List<Peer>> others;
    private final Map<Peer, CompletableFuture<PingReply>> newest = new ConcurrentHashMap<>();

    /** Creates pings that close {@code ports} at the end. */
    MemberPings(RaftPortPinger ports, Supplier<List<Peer>> others) {
        this.ports = ports;
        this.others = others;
    }

    /** Starts a ping of each member, unless the last one is still waiting for its answer. */
    synchronized void run() {
        List<Peer> members = others.get();
        newest.keySet().retainAll(members);
        runs++;
        if (!newest.values().stream().allMatch(MemberPings::wasQuick)) {
            connectsUntil = runs + CONNECTS_AFTER_DELAY;
        }
        boolean connects = runs < connectsUntil || runs % PINGS_PER_CONNECT == 0;
        for (Peer member : members) {
            newest.compute(member, (peer, last) -> {
                if (last != null && !last.isDone()) {
                    return last;
                }
                return connects ? connectAndPing(peer) : ports.ping(peer.raftAddress());
            });
        }
    }

    private static boolean wasQuick(CompletableFuture<PingReply> ping) {
        return ping.isDone()
                && !ping.isCompletedExceptionally()
                && ping.join().roundTrip().compareTo(QUICK) < 0;
    }

    /** The newest ping of this member, see {@link RaftPortPinger#ping}. */
    CompletableFuture<PingReply> newest(Peer member) {
        return newest.computeIfAbsent(member, this::connectAndPing);
    }

    private CompletableFuture<PingReply> connectAndPing(Peer member) {
        return ports.connectAndPing(member.raftAddress());
    }

    @Override
    public void close() {
        ports.close();
    }
}
