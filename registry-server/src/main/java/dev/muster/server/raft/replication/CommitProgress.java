// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import dev.muster.server.leadership.Evidence;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.transport.PeerAddresses;
import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Detects that the entries of a leader reach no majority. A step-down helps only if the other members can elect one of them: a leader that
 * cannot commit still serves reads and renewals, which it could not in a new term.
 *
 * <p>One thread runs {@link #check}; the other methods are thread-safe.
 */
public final class CommitProgress {
    /** Another member, and whether it answers heartbeats. */
    public record Follower(Peer peer, boolean answers) {}

    private final String self;
    private final ElectionTimeouts timeouts;
    private final LongSupplier nanos;
    private final Map<RaftPeerId, EntryFlow> flows = new ConcurrentHashMap<>();

    private long lastCommitted = -1;
    private long lastProgress;
    private volatile CommitStall stall = CommitStall.NONE;

    public CommitProgress(String self, ElectionTimeouts timeouts, LongSupplier nanos) {
        this.self = self;
        this.timeouts = timeouts;
        this.nanos = nanos;
        this.lastProgress = nanos.getAsLong();
    }

    /** Returns the flow for a new appender. */
    public EntryFlow newFlow(RaftPeerId follower) {
        EntryFlow flow = new EntryFlow(timeouts::min, nanos);
        flows.put(follower, flow);
        return flow;
    }

    /** Called in place of {@link #check} while this node does not lead. */
    public void onFollowing() {
        lastProgress = nanos.getAsLong();
        stall = CommitStall.NONE;
    }

    /** Returns evidence if the leader cannot commit. The numbers are the indexes of its last committed and its last entry. */
    public Optional<Evidence> check(long committed, long last, Supplier<List<Follower>> others) {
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
            return Optional.empty();
        }
        String problem = "the leader cannot commit: " + CommitStall.describe(self, stalled);
        stall = new CommitStall(waited, stalled, Optional.of(problem));
        List<String> electable = stalled.stream()
                .filter(peer -> votersOf(peer) >= majority)
                .map(Peer::node)
                .toList();
        return Optional.of(Evidence.of(problem, electable, "the other members form no majority"));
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
        return Optional.ofNullable(flows.get(PeerAddresses.raftPeer(follower).getId()));
    }

    public CommitStall stall() {
        return stall;
    }
}
