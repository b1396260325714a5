// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.server.leadership.LeadershipController;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.raft.gossip.MemberGossip;
import dev.muster.server.raft.log.GroupCommit;
import dev.muster.server.raft.log.PendingWriteState;
import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.timeout.CongestionDetector;
import dev.muster.server.replica.Peer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Runs the detectors that watch the traffic of the leader, and passes their results to the {@link LeadershipController}. Confined to the
 * thread of the {@code CheckTimer}.
 */
public record LeaderChecks(
        RaftServer.Division division,
        LeadershipTracker leadership,
        ReplicaWatchdog watchdog,
        GroupCommit groupCommit,
        CommitProgress commits,
        CongestionDetector congestion,
        BooleanSupplier hasCaughtUp,
        CongestedLeader congestedLeader,
        LeaderConfirmations confirmations,
        MemberReplies members,
        MemberGossip pings,
        LeadershipController controller) {

    /**
     * Runs all detectors once. Returns whether the next run has to follow soon, for example because a heartbeat is
     * overdue or writes wait for a commit.
     */
    public boolean run() {
        leadership.detectLostLeader();
        shareCongestion();
        boolean isLeaderInDoubt = watchdog.checkLeader();
        if (division.getInfo().isLeader()) {
            checkAsLeader();
        } else {
            commits.onFollowing();
            congestedLeader.onFollowing();
            controller.observe(StepDownReason.STALLED_COMMITS, Optional.empty());
            controller.observe(StepDownReason.CONGESTION, Optional.empty());
        }
        return isLeaderInDoubt || !commits.stall().waited().isZero();
    }

    private void checkAsLeader() {
        RaftLog log = division.getRaftLog();
        CommitProgress.Log indexes = new CommitProgress.Log(
                division.getInfo().getLastAppliedIndex(),
                log.getLastCommittedIndex(),
                log.getFlushIndex(),
                lastAppended(log));
        boolean hasTermStarted = leadership.current().leads();
        if (hasTermStarted) {
            groupCommit.probeAfterFailure();
        }
        // Until the first command of the term is applied, all writes wait for it.
        PendingWriteState writes = hasTermStarted ? groupCommit.openWrites() : PendingWriteState.WAITING;
        controller.observe(StepDownReason.STALLED_COMMITS, commits.check(indexes, writes, members::followers));
        controller.observe(
                StepDownReason.CONGESTION, congestedLeader.check(confirmations::unconfirmedNanos, members::followers));
    }

    /**
     * Returns the index of the last appended entry, or the flush index if the log is closed. Ratis may close the log at
     * any time after the leader has removed itself; {@link ReplicaWatchdog} then stops the node.
     */
    private static long lastAppended(RaftLog log) {
        try {
            return log.getNextIndex() - 1;
        } catch (IllegalStateException closed) {
            return log.getFlushIndex();
        }
    }

    private void shareCongestion() {
        boolean hasEvidence = congestion.check(division.getInfo().getLeaderId() != null);
        // A follower that catches up after its start gets long requests, and reads them slowly even on a fast link.
        if (hasEvidence && (division.getInfo().isLeader() || hasCaughtUp.getAsBoolean())) {
            pings.tellOfCongestion();
        }
        String leader = leadership.current().leader();
        if (congestion.isPresent() && division.getInfo().isFollower() && !leader.isEmpty()) {
            List<Peer> followers = members.others().stream()
                    .filter(peer -> !peer.node().equals(leader))
                    .toList();
            congestion.betterLinks().survey(followers, pings::large, pings::offerBetterLinks);
        }
    }
}
