// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.timeout.LiveTimeouts;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Reacts to two faults that Ratis does not handle reliably: a leader without a majority, and a Raft group that closed
 * without a request. Confined to the thread of the {@link BackgroundTasks}.
 */
public final class ReplicaWatchdog {
    /**
     * The time without a message of the leader, in nanoseconds, that is assumed while no leader is known. It exceeds
     * any timeout.
     */
    private static final long NO_LEADER = TimeUnit.HOURS.toNanos(1);

    /** The number of checks, a second apart, for which a group may be closing. Its log alone can take three seconds. */
    static final int MAX_CLOSING_CHECKS = 10;

    private final RaftServer.Division division;
    private final LeaderConfirmations confirmations;
    private final Consumer<String> stepDown;
    private final BackgroundTasks tasks;
    private final FailoverTimings failoverTimings;
    private final ElectionTimeouts timeouts;
    private final Fatal fatal;
    private boolean groupClosed;
    private int closingChecks;
    private boolean ratisFollowsTimeouts;

    public ReplicaWatchdog(
            RaftServer.Division division,
            LeaderConfirmations confirmations,
            Consumer<String> stepDown,
            BackgroundTasks tasks,
            FailoverTimings failoverTimings,
            ElectionTimeouts timeouts,
            Fatal fatal) {
        this.division = division;
        this.confirmations = confirmations;
        this.stepDown = stepDown;
        this.tasks = tasks;
        this.failoverTimings = failoverTimings;
        this.timeouts = timeouts;
        this.fatal = fatal;
    }

    /**
     * Measures how long the leader is silent, and ends the leadership of this node if no majority answers. Returns whether the next check
     * has to follow soon: a heartbeat is overdue, a read barrier waits, or the machine is overloaded.
     */
    boolean checkLeader() {
        DivisionInfo info = division.getInfo();
        // Reads the role only once, because it can change at any time. The time for which this node heard no leader as
        // a candidate
        // must not make it step down when it has just been elected.
        boolean leads = info.isLeader();
        long silence = leads ? confirmations.silenceNanos() : leaderSilenceNanos(info);
        timeouts.check(info.getCurrentTerm(), silence, tasks.idleNanos());
        if (timeouts.areLonger() && !ratisFollowsTimeouts) {
            ratisFollowsTimeouts = true;
            LiveTimeouts.install(division, timeouts);
        }
        if (leads) {
            checkQuorum(silence);
        }
        return silence > timeouts.min().toNanos() / 2 || confirmations.hasWaitingBarriers() || timeouts.areLonger();
    }

    private long leaderSilenceNanos(DivisionInfo info) {
        return info.getLeaderId() == null ? NO_LEADER : failoverTimings.silenceNanos();
    }

    /**
     * Steps down if no majority has answered this leader for the election timeout. Ratis checks this only while its
     * event queue is idle: under steady writes, an isolated leader would keep its leadership for many seconds.
     */
    private void checkQuorum(long silenceNanos) {
        confirmations.retryRound();
        if (silenceNanos > timeouts.max().toNanos()) {
            stepDown.accept("no majority has answered for " + timeouts.max().toMillis() + " ms");
        }
    }

    /**
     * Ends the process if the Raft group has closed although this replica is open, or does not finish closing: Ratis can
     * deadlock there (RATIS-2719, RATIS-2731). Acts only in a later check than the one that first found it so. Ratis
     * reports some reasons immediately after it has closed the group, and that report ends the process with a better message.
     *
     * @param removal the message for the operator if this node is no longer a member. Ratis also closes the group of a
     *     leader that has removed itself from the members
     * @param diskCheck fails if the disk is the cause. Ratis reports no failed write of its file with the members
     */
    public void checkGroupIsOpen(String removal, BackgroundTasks.Task diskCheck) throws IOException {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        boolean hasEnded = groupClosed || closingChecks >= MAX_CLOSING_CHECKS;
        groupClosed = state == LifeCycle.State.CLOSED;
        if (state == LifeCycle.State.CLOSING) {
            closingChecks++;
        }
        if (hasEnded && !tasks.isClosed()) {
            RuntimeException closed = new IllegalStateException("division is " + state);
            if (division.getRaftConf().getPeer(division.getId()) == null) {
                fatal.end(Fatal.Cause.REPLACED, removal, closed);
            } else {
                diskCheck.run();
                fatal.end(Fatal.Cause.DEFECT, "the Raft group closed without a request", closed);
            }
        }
    }
}
