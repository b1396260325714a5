// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.internal.v1.PortComplaint;
import dev.muster.server.peer.ClientPortTester.Outcome;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.task.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Probes the client port of the leader from a follower, and sends a complaint to all members while the port is unreachable.
 * Probing starts only when requests of this node get no answer, or when another follower complains. Thread-safe; only the
 * periodic task accesses the fields without {@code volatile}.
 */
final class LeaderPortProbe {
    private static final Duration TICK = Duration.ofMillis(125);

    /** A probe without an answer after so many ticks is a reason to complain. */
    private static final int UNREACHABLE_TICKS = 8;

    /** How long probing continues after the last trigger. Clients that retry trigger it again. */
    private static final Duration DURATION = Duration.ofSeconds(10);

    /** A trigger for probes: the term whose leader is suspected, and the monotonic time of the suspicion. */
    private record Doubt(long term, long nanos) {}

    private final Replica replica;
    private final ClientPortTester probes;
    private final Platform platform;
    private final ReachableMemberFinder reached;
    private final LoadAwareTicks ticks;
    private final AtomicLong unansweredInTerm = new AtomicLong();
    private volatile Doubt doubt = new Doubt(0, 0);

    private long term;
    private @Nullable CompletableFuture<Outcome> probe;
    private int ticksOfProbe;
    private boolean isUnreachable;

    LeaderPortProbe(Replica replica, NodeConnector connector, Platform platform) {
        this.replica = replica;
        this.probes = new ClientPortTester(connector);
        this.platform = platform;
        this.reached = new ReachableMemberFinder(replica, probes);
        this.ticks = new LoadAwareTicks(platform, TICK, this::tick);
    }

    /** Called when the node at this address has answered neither a request nor a probe on a new connection. */
    void onUnreachable(String address) {
        Leadership now = replica.leadership();
        if (address.equals(now.leaderAddress())) {
            unansweredInTerm.set(now.term());
            doubt(now.term());
        }
    }

    /** Probes the leader of this term for a while. */
    void doubt(long termOfLeader) {
        doubt = new Doubt(termOfLeader, platform.nanos());
        ticks.start();
    }

    private boolean tick(boolean isOverloaded) {
        Leadership now = replica.leadership();
        Doubt newest = doubt;
        boolean follows = !now.leaderAddress().isEmpty() && !now.leader().equals(replica.node());
        if (!follows || newest.term() != now.term() || platform.nanos() - newest.nanos() > DURATION.toNanos()) {
            term = 0;
            return false;
        }
        if (term != now.term()) {
            term = now.term();
            probe = null;
            isUnreachable = false;
        }
        if (!isOverloaded) {
            isUnreachable |= unansweredInTerm.getAndSet(0) == term;
            advanceProbe(now.leaderAddress());
            if (isUnreachable) {
                replica.tellMembers(PortComplaint.newBuilder()
                        .setNode(replica.node())
                        .setTerm(term)
                        .addAllReached(reached.at(platform.nanos()))
                        .build());
            }
        }
        return true;
    }

    private void advanceProbe(String address) {
        ticksOfProbe++;
        if (probe == null) {
            probe = probes.onNewConnection(address);
            ticksOfProbe = 0;
        } else if (!probe.isDone()) {
            isUnreachable |= ticksOfProbe >= UNREACHABLE_TICKS;
        } else {
            isUnreachable = probe.join() == Outcome.UNREACHABLE;
            if (ticksOfProbe >= UNREACHABLE_TICKS) {
                probe = null;
            }
        }
    }
}
