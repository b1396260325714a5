// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.server.raft.CommitProgress.Follower;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides whether a leader yields because its links are so full that it cannot confirm reads and renewals in time. It
 * needs an offer of {@link BetterLinks}, and a leader that was elected during {@link Congestion} stays.
 * Confined to one thread.
 */
final class CongestedLeader {
    /** After an election, the next one needs this time without congestion. */
    static final Duration CALM = Duration.ofMinutes(10);

    private final String self;
    private final Duration limit;
    private final Congestion congestion;
    private final LongSupplier nanos;
    private final Consumer<String> reports;
    private boolean isNewLeader = true;
    private boolean hasReported;
    private long staysUntil;

    /** {@code limit} is the longest election timeout as it is configured. */
    CongestedLeader(String self, Duration limit, Congestion congestion, LongSupplier nanos, Consumer<String> reports) {
        this.self = self;
        this.limit = limit;
        this.congestion = congestion;
        this.nanos = nanos;
        this.reports = reports;
        this.staysUntil = nanos.getAsLong();
    }

    /** Called in place of {@link #check} while this node does not lead. */
    void onFollowing() {
        isNewLeader = true;
        hasReported = false;
    }

    /** Returns whether the leader has to step down. See {@link QuorumContact#unconfirmedNanos}. */
    boolean check(LongSupplier unconfirmedNanos, Supplier<List<Follower>> others) {
        long now = nanos.getAsLong();
        boolean stays = isNewLeader || now - staysUntil < 0;
        isNewLeader = false;
        if (!congestion.isPresent()) {
            hasReported = false;
            return false;
        }
        if (stays) {
            staysUntil = now + CALM.toNanos();
        }
        if (unconfirmedNanos.getAsLong() <= limit.toNanos()) {
            return false;
        }

        List<Follower> followers = others.get();
        boolean yields = !stays
                && congestion.betterLinks().areOffered()
                && followers.stream().filter(Follower::answers).count() > (followers.size() + 1) / 2;
        if (hasReported && !yields) {
            return false;
        }
        hasReported = true;
        if (yields) {
            staysUntil = now + CALM.toNanos();
        }
        reports.accept(
                yields
                        ? "LEADER_YIELDS: " + describe(followers)
                        : "LEADER_STALLED: " + describe(followers) + "; the leader stays for now, because "
                                + (stays
                                        ? "an election has not helped"
                                        : "no majority of the others has better links"));
        return yields;
    }

    private String describe(List<Follower> followers) {
        String links = followers.stream()
                .map(Follower::peer)
                .map(peer -> peer.node() + " at " + peer.raftAddress())
                .collect(Collectors.joining(" and "));
        return "the messages of " + self + " to " + links
                + " (Raft) are too slow; likely cause: a thin link with full queues, or an overloaded node";
    }
}
