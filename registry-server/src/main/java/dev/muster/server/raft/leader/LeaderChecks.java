// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.server.leadership.LeadershipController;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.raft.gossip.MemberGossip;
import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.timeout.Congestion;
import dev.muster.server.replica.Peer;
import java.util.List;
import java.util.Optional;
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
        CommitProgress commits,
        Congestion congestion,
        CongestedLeader congestedLeader,
        LeaderConfirmations confirmations,
        MemberReplies members,
        MemberGossip pings,
        LeadershipController controller) {

    /** Returns whether the next check has to follow soon. */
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
        controller.observe(
                StepDownReason.STALLED_COMMITS,
                commits.check(log.getLastCommittedIndex(), log.getFlushIndex(), members::followers));
        controller.observe(
                StepDownReason.CONGESTION, congestedLeader.check(confirmations::unconfirmedNanos, members::followers));
    }

    private void shareCongestion() {
        if (congestion.check(division.getInfo().getLeaderId() != null)) {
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
