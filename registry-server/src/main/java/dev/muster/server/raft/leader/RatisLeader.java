// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.server.leadership.Fitness;
import dev.muster.server.leadership.LeadershipController;
import dev.muster.server.leadership.Member;
import dev.muster.server.leadership.Member.Contact;
import dev.muster.server.raft.gossip.MemberGossip;
import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.DivisionInfo;

/**
 * Adapts Ratis to the {@link LeadershipController}: describes the other members, and executes transfers and step-downs.
 * Thread-safe.
 */
public final class RatisLeader implements LeadershipController.Raft, ReplicaListener {
    /** The maximum age of a usable ping answer. Members are pinged once a second, and a ping can take four seconds. */
    private static final Duration MAX_ANSWER_AGE = Duration.ofSeconds(5);

    /** A term in which this node is the leader and accepts writes, and the monotonic time since which it does. */
    private record Served(long term, long since) {}

    private final DivisionInfo info;
    private final GroupAdmin admin;
    private final MemberReplies members;
    private final MemberGossip pings;
    private final ElectionTimeouts timeouts;
    private volatile Served served = new Served(-1, 0);

    public RatisLeader(
            DivisionInfo info, GroupAdmin admin, MemberReplies members, MemberGossip pings, ElectionTimeouts timeouts) {
        this.info = info;
        this.admin = admin;
        this.members = members;
        this.pings = pings;
        this.timeouts = timeouts;
    }

    @Override
    public void onLeadership(Leadership now) {
        if (now.leads() && now.term() != served.term()) {
            served = new Served(now.term(), System.nanoTime());
        }
    }

    @Override
    public OptionalLong leadingTerm() {
        long term = info.getCurrentTerm();
        return info.isLeader() ? OptionalLong.of(term) : OptionalLong.empty();
    }

    @Override
    public List<Member> others() {
        return members.followers().stream().map(this::describe).toList();
    }

    private Member describe(CommitProgress.Follower follower) {
        Peer peer = follower.peer();
        Optional<MemberGossip.Answer> answer =
                pings.lastAnswer(peer).filter(last -> System.nanoTime() - last.sent() < MAX_ANSWER_AGE.toNanos());
        Contact contact = !follower.answers()
                ? Contact.SILENT
                : answer.filter(this::showsReadiness).isPresent() ? Contact.READY : Contact.ANSWERS;
        Fitness fitness = answer.flatMap(last -> last.reply().health())
                .map(RatisLeader::fitness)
                .orElse(Fitness.FIT);
        return new Member(peer.node(), contact, fitness, follower.matchIndex());
    }

    /** Whether the answer is to a ping sent in the current term and reports readiness. */
    private boolean showsReadiness(MemberGossip.Answer answer) {
        Served current = served;
        return current.term() == info.getCurrentTerm()
                && answer.sent() - current.since() > 0
                && answer.reply().health().map(StatusResponse::getReady).orElse(false);
    }

    private static Fitness fitness(StatusResponse health) {
        return new Fitness(health.getLeaderFaultsList(), health.getRecentLeaderFaultsList());
    }

    @Override
    public Duration electionTimeout() {
        return timeouts.max();
    }

    @Override
    public CompletableFuture<Void> transferTo(List<String> successors) {
        return admin.transferTo(successors, member -> members.awaitEntry(member, info.getLastAppliedIndex()));
    }

    @Override
    public void stepDown(List<String> abstainers) {
        for (Peer member : members.others()) {
            if (abstainers.contains(member.node())) {
                var _ = pings.askToAbstain(member, info.getCurrentTerm());
            }
        }
        admin.stepDown();
    }
}
