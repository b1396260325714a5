// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.log;

import com.google.protobuf.ByteString;
import dev.muster.server.replica.ReplicaException;
import dev.muster.testing.simulation.kernel.Host;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** One term of a leader: replicates entries, confirms the leadership, transfers it, and steps down without a majority. */
final class LeaderRole {
    private static final Duration HEARTBEAT_INTERVAL = SimulatedLog.ELECTION_TIMEOUT.dividedBy(2);
    /** A real leader checks its majority at this interval, so it steps down up to this much too late. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /** The number of barriers that had started when a request was created, and the time. A reply confirms them. */
    record Ticket(long number, long nanos) {}

    private record Barrier(long ticket, CompletableFuture<Void> done) {}

    /** What the leader knows of another member. */
    private static final class Follower {
        private final Link link;
        private long nextIndex;
        private long matchIndex;
        private Ticket confirmed;

        private Follower(Link link, long nextIndex, Ticket confirmed) {
            this.link = link;
            this.nextIndex = nextIndex;
            this.confirmed = confirmed;
        }
    }

    private final RaftNode node;
    private final Host host;
    private final Disk disk;
    private final List<Follower> followers;
    private final Queue<Barrier> barriers = new ArrayDeque<>();

    private long tickets;
    private String successor = "";
    private boolean sendsSoon;
    private boolean ended;

    LeaderRole(RaftNode node, List<Link> links) {
        this.node = node;
        this.host = node.host();
        this.disk = node.disk();
        this.followers = links.stream()
                .map(link -> new Follower(link, disk.lastIndex() + 1, ticket()))
                .toList();
    }

    /** Starts the timers, and returns the first entry of the term. */
    Entry start() {
        sendHeartbeats();
        checkMajority();
        return append(ByteString.EMPTY);
    }

    /** Stops the timers and fails the barriers. */
    void end() {
        ended = true;
        while (!barriers.isEmpty()) {
            barriers.remove().done().completeExceptionally(ReplicaException.notLeader(node.name(), ""));
        }
    }

    Entry append(ByteString data) {
        Entry entry = new Entry(disk.term, disk.lastIndex() + 1, data);
        disk.put(entry);
        sendSoon();
        return entry;
    }

    /** Completes when a majority has answered a request that was created after this call. */
    CompletableFuture<Void> barrier() {
        Barrier barrier = new Barrier(++tickets, new CompletableFuture<>());
        barriers.add(barrier);
        sendSoon();
        return barrier.done();
    }

    /** Whether a majority has answered within the longest election timeout. */
    boolean isConfirmed() {
        return nanosUntilUnconfirmed() >= 0;
    }

    /** Whether the member has answered within the election timeout. This node always has. */
    boolean hears(String member) {
        return member.equals(node.name())
                || host.nanoTime() - follower(member).confirmed.nanos() <= SimulatedLog.ELECTION_TIMEOUT.toNanos();
    }

    /** Tells the member to start an election as soon as it has all entries. An empty name ends the attempt. */
    void transferTo(String member) {
        successor = member;
        sendSoon();
    }

    /** Whether the leader accepts no entries, so that its successor can catch up. */
    boolean isTransferring() {
        return !successor.isEmpty();
    }

    /** {@code index} is the last entry that the follower is known to share with this node. */
    void onReply(String member, Ticket ticket, boolean accepted, long index) {
        Follower follower = follower(member);
        follower.confirmed = ticket;
        follower.matchIndex = Math.max(follower.matchIndex, index);
        if (!accepted) {
            follower.nextIndex = follower.matchIndex + 1;
            send(follower);
        }
        long replicated = reachedByMajority(each -> each.matchIndex);
        if (replicated > disk.commitIndex && disk.termAt(replicated) == disk.term) {
            node.commit(replicated);
            sendSoon();
        }
        if (member.equals(successor) && follower.matchIndex == disk.lastIndex()) {
            long term = disk.term;
            follower.link.send(next -> next.succeedLeaderOf(term));
        }
        while (!barriers.isEmpty()
                && barriers.element().ticket() <= reachedByMajority(each -> each.confirmed.number())) {
            barriers.remove().done().complete(null);
        }
    }

    private void sendHeartbeats() {
        sendSoon();
        later(HEARTBEAT_INTERVAL, this::sendHeartbeats);
    }

    /** What happens at one instant shares a request. */
    private void sendSoon() {
        if (!sendsSoon) {
            sendsSoon = true;
            later(Duration.ZERO, () -> {
                sendsSoon = false;
                followers.forEach(this::send);
            });
        }
    }

    private void send(Follower follower) {
        Snapshot snapshot = follower.nextIndex <= disk.snapshot().index() ? disk.snapshot() : null;
        long previous = snapshot == null ? follower.nextIndex - 1 : snapshot.index();
        RaftNode.Append request = new RaftNode.Append(
                node.name(),
                disk.term,
                disk.termAt(previous),
                previous,
                disk.entriesFrom(previous + 1),
                snapshot,
                disk.commitIndex,
                ticket());
        follower.nextIndex = disk.lastIndex() + 1;
        follower.link.send(receiver -> receiver.onAppend(request));
    }

    private void checkMajority() {
        if (isConfirmed()) {
            later(Duration.ofNanos(nanosUntilUnconfirmed() + 1), this::checkMajority);
        } else {
            later(host.scheduler().between(Duration.ZERO, CHECK_INTERVAL), this::stepDownUnlessConfirmed);
        }
    }

    private void stepDownUnlessConfirmed() {
        if (isConfirmed()) {
            checkMajority();
        } else {
            host.scheduler().count("leader steps down");
            host.scheduler().trace(node.name(), "steps down: no majority answers");
            node.stepDown();
        }
    }

    private long nanosUntilUnconfirmed() {
        return reachedByMajority(each -> each.confirmed.nanos())
                + SimulatedLog.ELECTION_TIMEOUT_MAX.toNanos()
                - host.nanoTime();
    }

    /** Returns the highest value that enough followers have reached to form a majority with this node. */
    private long reachedByMajority(ToLongFunction<Follower> value) {
        long[] values = new long[followers.size()];
        Arrays.setAll(values, i -> value.applyAsLong(followers.get(i)));
        Arrays.sort(values);
        return values[values.length - (node.majority() - 1)];
    }

    private Ticket ticket() {
        return new Ticket(tickets, host.nanoTime());
    }

    private Follower follower(String member) {
        for (Follower follower : followers) {
            if (follower.link.to().equals(member)) {
                return follower;
            }
        }
        throw new IllegalArgumentException(member + " (expected: another member)");
    }

    private void later(Duration delay, Runnable task) {
        var _ = host.schedule(delay, () -> {
            if (!ended) {
                task.run();
            }
        });
    }
}
