// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.testing.simulation.kernel.Host;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One process of a member in the protocol (Ongaro, Consensus: Bridging Theory and Practice, chapter 3, with the pre-vote of section
 * 9.6). This class follows and votes; while it leads, {@link LeaderRole} replicates.
 */
final class RaftNode {
    /** The time between the elections of two followers whose leader has died. */
    private static final Duration ELECTION_DELAY = Duration.ofMillis(150);

    /** Receives what the protocol decides. */
    interface Listener {
        /** This node was elected. All earlier entries are committed when the entry at this index is. */
        void onElected(long firstIndex);

        /** The role of this node has ended, or it knows another leader, or none. */
        void onLeaderChanged();

        /** A message of the leader contained this commit index. */
        void onLeaderHeard(long commitIndex);

        /** The disk has a higher commit index, and perhaps a snapshot of the leader. */
        void onCommitted();

        /** Another member cannot reach the client port of its leader. */
        void onPortComplaint(PortComplaint complaint);

        /** Another member tells of a restart. */
        void onRestartNotice(RestartNotice notice);
    }

    /**
     * A request of a leader. Either it has a snapshot, or its entries follow the one at the previous index.
     *
     * @param ticket comes back with the reply, see {@link LeaderRole}
     */
    record Append(
            String leader,
            long term,
            long previousTerm,
            long previousIndex,
            List<Entry> entries,
            @Nullable Snapshot snapshot,
            long commitIndex,
            LeaderRole.Ticket ticket) {}

    /** The request of a candidate. A trial changes no term and binds no voter. */
    private record Ballot(String candidate, long term, long lastTerm, long lastIndex, boolean trial) {}

    private final SimulatedLog log;
    private final Host host;
    private final Disk disk;
    private final Listener listener;
    private final List<Link> links;
    private final Set<String> voters = new HashSet<>();

    private String leader = "";
    private @Nullable LeaderRole role;
    private @Nullable Ballot ballot;
    private long heardNanos;
    private long electionNanos;

    RaftNode(SimulatedLog log, Host host, Disk disk, Listener listener) {
        this.log = log;
        this.host = host;
        this.disk = disk;
        this.listener = listener;
        this.links = log.members().stream()
                .filter(member -> !member.node().equals(host.name()))
                .map(member -> new Link(log, host, member.node()))
                .toList();
    }

    void start() {
        postponeElection();
        checkElectionTimeout();
    }

    String name() {
        return host.name();
    }

    Host host() {
        return host;
    }

    Disk disk() {
        return disk;
    }

    long term() {
        return disk.term;
    }

    /** The leader of the term, perhaps this node; empty if it is unknown. */
    String leader() {
        return leader;
    }

    boolean isLeader() {
        return role != null;
    }

    /** Null unless this node is the leader. */
    @Nullable
    LeaderRole role() {
        return role;
    }

    void tellMembers(PortComplaint complaint) {
        links.forEach(link -> link.send(other -> other.listener.onPortComplaint(complaint)));
    }

    void tellMembers(RestartNotice notice) {
        links.forEach(link -> link.send(other -> other.listener.onRestartNotice(notice)));
    }

    /** The number of members that form a majority. */
    int majority() {
        return log.members().size() / 2 + 1;
    }

    // Elections

    private void postponeElection() {
        electionNanos = host.nanoTime()
                + host.scheduler()
                        .between(SimulatedLog.ELECTION_TIMEOUT, SimulatedLog.ELECTION_TIMEOUT_MAX)
                        .toNanos();
    }

    private void checkElectionTimeout() {
        if (host.nanoTime() >= electionNanos) {
            if (isLeader()) {
                postponeElection();
            } else {
                requestVotes(true);
            }
        }
        var _ = host.schedule(Duration.ofNanos(electionNanos - host.nanoTime()), this::checkElectionTimeout);
    }

    /** The port of the leader refuses connections. {@code rank} followers start their elections before this one. */
    void onLeaderDied(int rank) {
        long ended = term();
        Duration noticed = log.network().delay().multipliedBy(3);
        var _ = host.schedule(ELECTION_DELAY.multipliedBy(rank).plus(noticed), () -> succeedLeaderOf(ended));
    }

    /** Starts an election at once, if this node still follows the leader of that term and has an entry of it. */
    void succeedLeaderOf(long ended) {
        if (term() == ended && !leader.isEmpty() && disk.lastTerm() == ended) {
            requestVotes(false);
        }
    }

    private void requestVotes(boolean trial) {
        if (!trial) {
            disk.term++;
            disk.vote = name();
        }
        follow("");
        Ballot request = new Ballot(name(), term(), disk.lastTerm(), disk.lastIndex(), trial);
        ballot = request;
        voters.clear();
        voters.add(name());
        links.forEach(link -> link.send(voter -> voter.onBallot(request)));
    }

    private void onBallot(Ballot request) {
        if (!request.trial()) {
            observeTerm(request.term());
        }
        boolean free = request.trial() ? !hasLivingLeader() : disk.vote.isEmpty();
        boolean granted =
                free && request.term() >= term() && disk.compareTo(request.lastTerm(), request.lastIndex()) <= 0;
        if (granted && !request.trial()) {
            disk.vote = request.candidate();
            postponeElection();
        }
        long term = term();
        linkTo(request.candidate()).send(candidate -> candidate.onVote(request, name(), term, granted));
    }

    private boolean hasLivingLeader() {
        return isLeader()
                || (!leader.isEmpty() && host.nanoTime() - heardNanos < SimulatedLog.ELECTION_TIMEOUT.toNanos());
    }

    private void onVote(Ballot request, String voter, long voterTerm, boolean granted) {
        observeTerm(voterTerm);
        if (granted && request.equals(ballot) && voters.add(voter) && voters.size() == majority()) {
            if (request.trial()) {
                requestVotes(false);
            } else {
                lead();
            }
        }
    }

    private void lead() {
        ballot = null;
        leader = name();
        LeaderRole elected = new LeaderRole(this, links);
        role = elected;
        log.onElected(this);
        listener.onElected(elected.start().index());
    }

    /** Ends the role of the leader without a new term. */
    void stepDown() {
        follow("");
    }

    private void observeTerm(long term) {
        if (term > term()) {
            disk.term = term;
            disk.vote = "";
            follow("");
        }
    }

    private void follow(String newLeader) {
        LeaderRole ended = role;
        boolean changed = !leader.equals(newLeader);
        role = null;
        ballot = null;
        leader = newLeader;
        postponeElection();
        if (changed) {
            listener.onLeaderChanged();
        }
        if (ended != null) {
            ended.end();
        }
    }

    // Replication

    void onAppend(Append request) {
        observeTerm(request.term());
        boolean accepted = request.term() == term() && accept(request);
        long term = term();
        long index = accepted ? request.previousIndex() + request.entries().size() : disk.commitIndex;
        linkTo(request.leader()).send(sender -> sender.onReply(request, name(), term, accepted, index));
    }

    private boolean accept(Append request) {
        follow(request.leader());
        heardNanos = host.nanoTime();
        listener.onLeaderHeard(request.commitIndex());
        Snapshot snapshot = request.snapshot();
        if (snapshot != null && !disk.contains(snapshot.term(), snapshot.index())) {
            disk.put(snapshot);
            listener.onCommitted();
        }
        if (!disk.contains(request.previousTerm(), request.previousIndex())) {
            return false;
        }
        request.entries().forEach(disk::put);
        commit(Math.min(
                request.commitIndex(),
                request.previousIndex() + request.entries().size()));
        return true;
    }

    private void onReply(Append request, String follower, long followerTerm, boolean accepted, long index) {
        observeTerm(followerTerm);
        if (role != null && request.term() == term()) {
            role.onReply(follower, request.ticket(), accepted, index);
        }
    }

    /** All entries up to this one are committed. */
    void commit(long index) {
        if (index > disk.commitIndex) {
            long first = disk.commitIndex + 1;
            disk.commitIndex = index;
            for (long next = first; isLeader() && next <= index; next++) {
                log.committed().add(disk.entry(next));
            }
            listener.onCommitted();
        }
    }

    private Link linkTo(String member) {
        for (Link link : links) {
            if (link.to().equals(member)) {
                return link;
            }
        }
        throw new IllegalArgumentException(member + " (expected: another member)");
    }
}
