// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import dev.muster.server.leadership.Evidence;
import dev.muster.server.raft.log.PendingWriteState;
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
 * Detects that a leader cannot commit: its entries reach no majority, or its writes have no result for any other
 * reason. Proposes a successor only if the other members can elect one without this leader. Otherwise a step-down would
 * do harm: a leader that cannot commit still serves reads and renewals, which it could not do in a new term.
 *
 * <p>One thread runs {@link #check}; the other methods are thread-safe.
 */
public final class CommitProgress {
    /**
     * The number of election timeouts without progress after which pending writes count as a fault. It exceeds the two
     * election timeouts for which a failed leadership transfer blocks writes.
     */
    static final int PATIENCE = 5;

    /** Another member, whether it answers heartbeats, and the last entry that it has confirmed. */
    public record Follower(Peer peer, boolean answers, long matchIndex) {}

    /** The indexes of the last entries that the leader has applied, committed, made durable and appended. */
    public record Log(long applied, long committed, long durable, long appended) {}

    private final String self;
    private final ElectionTimeouts timeouts;
    private final LongSupplier nanos;
    private final Map<RaftPeerId, AppendStallDetector> flows = new ConcurrentHashMap<>();

    private Log lastLog = new Log(-1, -1, -1, -1);
    private long lastMatchSum;
    private long lastCheck;
    private long lastCommit;
    private long nanosWithoutProgress;
    private volatile CommitStall stall = CommitStall.NONE;

    public CommitProgress(String self, ElectionTimeouts timeouts, LongSupplier nanos) {
        this.self = self;
        this.timeouts = timeouts;
        this.nanos = nanos;
        this.lastCheck = nanos.getAsLong();
        this.lastCommit = lastCheck;
    }

    /**
     * Creates the stall detector for a new log appender of this follower. It replaces the follower's previous detector
     * in the checks of this object.
     */
    public AppendStallDetector newFlow(RaftPeerId follower) {
        AppendStallDetector flow = new AppendStallDetector(timeouts::min, nanos);
        flows.put(follower, flow);
        return flow;
    }

    /** Called in place of {@link #check} while this node does not lead. */
    public void onFollowing() {
        lastCheck = nanos.getAsLong();
        lastCommit = lastCheck;
        nanosWithoutProgress = 0;
        stall = CommitStall.NONE;
    }

    /** Returns evidence if the leader cannot commit. */
    public Optional<Evidence> check(Log log, PendingWriteState writes, Supplier<List<Follower>> others) {
        long now = nanos.getAsLong();
        boolean isSettled = writes == PendingWriteState.NONE && log.committed() >= log.durable();
        if (isSettled || log.committed() != lastLog.committed()) {
            lastCommit = now;
        }
        Duration waited = Duration.ofNanos(now - lastCommit);
        boolean needsFollowers = !waited.isZero() || flows.values().stream().anyMatch(AppendStallDetector::isStalled);
        List<Follower> followers = needsFollowers ? others.get() : List.of();
        List<Peer> answering =
                followers.stream().filter(Follower::answers).map(Follower::peer).toList();
        List<Peer> stalled = answering.stream()
                .filter(peer ->
                        flow(peer).filter(AppendStallDetector::isStalled).isPresent())
                .toList();
        int majority = (followers.size() + 1) / 2 + 1;
        measureProgress(log, followers, waited, now);

        boolean entriesWait = !waited.isZero() && log.committed() < log.durable();
        if (entriesWait && !stalled.isEmpty() && 1 + answering.size() - stalled.size() < majority) {
            return cannotCommit(CommitStall.describe(self, stalled), waited, stalled, stalled, majority);
        }
        if (nanosWithoutProgress >= PATIENCE * timeouts.max().toNanos()) {
            return cannotCommit(describe(writes), waited, stalled, answering, majority);
        }
        stall = new CommitStall(waited, stalled, Optional.empty());
        return Optional.empty();
    }

    /**
     * Updates the time without progress. The gap between two checks counts only up to an election timeout, so that a
     * pause of the process is no evidence.
     */
    private void measureProgress(Log log, List<Follower> followers, Duration waited, long now) {
        long matchSum = followers.stream().mapToLong(Follower::matchIndex).sum();
        boolean replicates = log.committed() < log.appended()
                && (matchSum > lastMatchSum || followers.stream().anyMatch(this::receivesEntries));
        boolean progresses =
                waited.isZero() || log.applied() != lastLog.applied() || log.durable() < log.appended() || replicates;
        long timeout = timeouts.max().toNanos();
        nanosWithoutProgress = progresses ? 0 : nanosWithoutProgress + Math.min(now - lastCheck, timeout);
        if (nanosWithoutProgress >= timeout) {
            flows.values().forEach(AppendStallDetector::requestView);
        }
        lastLog = log;
        lastMatchSum = followers.isEmpty() ? Long.MAX_VALUE : matchSum;
        lastCheck = now;
    }

    private boolean receivesEntries(Follower follower) {
        return follower.answers()
                && flow(follower.peer())
                        .filter(AppendStallDetector::isDelivering)
                        .isPresent();
    }

    private String describe(PendingWriteState writes) {
        return "the log of " + self
                + (writes == PendingWriteState.REFUSED ? " refuses them" : " does not complete them")
                + ", although it waits for no disk and no link; if that lasts, restart " + self
                + ", and please report it";
    }

    private Optional<Evidence> cannotCommit(
            String cause, Duration waited, List<Peer> stalled, List<Peer> candidates, int majority) {
        String problem = "writes fail, because the leader cannot commit: " + cause;
        stall = new CommitStall(waited, stalled, Optional.of(problem));
        List<String> electable = candidates.stream()
                .filter(peer -> votersOf(peer) >= majority)
                .map(Peer::node)
                .toList();
        return Optional.of(Evidence.of(problem, electable, "the other members form no majority"));
    }

    /** The number of members that could vote for this follower, including itself. */
    private long votersOf(Peer follower) {
        return 1
                + flow(follower).stream()
                        .flatMap(flow -> flow.reached().stream())
                        .filter(node -> !node.equals(self))
                        .count();
    }

    private Optional<AppendStallDetector> flow(Peer follower) {
        return Optional.ofNullable(flows.get(PeerAddresses.raftPeer(follower).getId()));
    }

    public CommitStall stall() {
        return stall;
    }
}
