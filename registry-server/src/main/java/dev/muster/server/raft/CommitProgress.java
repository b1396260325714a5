// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.server.replica.Peer;
import dev.muster.server.replica.YieldBackoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Decides whether a leader yields because its entries reach no majority. It yields only if the other members can elect
 * one of them: a leader that cannot commit still serves reads and renewals, which it could not in a new term. A transfer
 * is impossible, because the successor would need the entries.
 *
 * <p>One thread runs {@link #check}; the other methods are thread-safe.
 */
final class CommitProgress {
    /** The node has the longest log and could win again, so it requests no votes for this many election timeouts. */
    static final int ABSTENTION_TIMEOUTS = 3;

    /** Another member, and whether it answers heartbeats. */
    record Follower(Peer peer, boolean answers) {}

    private final String self;
    private final ElectionTimeouts timeouts;
    private final LongSupplier nanos;
    private final Consumer<String> reports;
    private final Map<RaftPeerId, EntryFlow> flows = new ConcurrentHashMap<>();
    private final YieldBackoff backoff = new YieldBackoff();

    private long lastCommitted = -1;
    private long lastProgress;
    private volatile long abstainsUntil;
    private volatile CommitStall stall = CommitStall.NONE;

    CommitProgress(String self, ElectionTimeouts timeouts, LongSupplier nanos, Consumer<String> reports) {
        this.self = self;
        this.timeouts = timeouts;
        this.nanos = nanos;
        this.reports = reports;
        this.lastProgress = nanos.getAsLong();
        this.abstainsUntil = lastProgress;
    }

    /** Returns the flow for a new appender. */
    EntryFlow newFlow(RaftPeerId follower) {
        EntryFlow flow = new EntryFlow(timeouts::min, nanos);
        flows.put(follower, flow);
        return flow;
    }

    /** Called in place of {@link #check} while this node does not lead. */
    void onFollowing() {
        lastProgress = nanos.getAsLong();
        stall = CommitStall.NONE;
    }

    /** Returns whether the leader has to step down. The numbers are the indexes of its last committed and its last entry. */
    boolean check(long committed, long last, Supplier<List<Follower>> others) {
        long now = nanos.getAsLong();
        if (committed != lastCommitted || committed >= last) {
            lastCommitted = committed;
            lastProgress = now;
        }
        List<Follower> followers = flows.values().stream().anyMatch(EntryFlow::isStalled) ? others.get() : List.of();
        List<Peer> answering =
                followers.stream().filter(Follower::answers).map(Follower::peer).toList();
        List<Peer> stalled = answering.stream()
                .filter(peer -> flow(peer).filter(EntryFlow::isStalled).isPresent())
                .toList();
        int majority = (followers.size() + 1) / 2 + 1;
        Duration waited = Duration.ofNanos(now - lastProgress);
        if (stalled.isEmpty() || waited.isZero() || 1 + answering.size() - stalled.size() >= majority) {
            stall = new CommitStall(waited, stalled, Optional.empty());
            return false;
        }
        boolean isNew = stall.problem().isEmpty();
        String problem = "the leader cannot commit: " + CommitStall.describe(self, stalled);
        stall = new CommitStall(waited, stalled, Optional.of(problem));
        boolean hasSuccessor = stalled.stream().anyMatch(peer -> votersOf(peer) >= majority);
        if (hasSuccessor && backoff.tryYield(now)) {
            abstain();
            reports.accept("LEADER_YIELDS: " + problem);
            return true;
        }
        if (isNew) {
            reports.accept("LEADER_STALLED: " + problem + "; the leader stays for now, because "
                    + (hasSuccessor ? "it has yielded recently" : "the other members form no majority"));
        }
        return false;
    }

    /** The members that could elect this follower, including itself. */
    private long votersOf(Peer follower) {
        return 1
                + flow(follower).stream()
                        .flatMap(flow -> flow.reached().stream())
                        .filter(node -> !node.equals(self))
                        .count();
    }

    private Optional<EntryFlow> flow(Peer follower) {
        return Optional.ofNullable(flows.get(GroupAdmin.raftPeer(follower).getId()));
    }

    /** Leaves the next election to the others. */
    void abstain() {
        abstainsUntil = nanos.getAsLong() + ABSTENTION_TIMEOUTS * timeouts.max().toNanos();
    }

    /** Whether this node leaves the next election to the others. */
    boolean abstains() {
        return nanos.getAsLong() - abstainsUntil < 0;
    }

    CommitStall stall() {
        return stall;
    }
}
