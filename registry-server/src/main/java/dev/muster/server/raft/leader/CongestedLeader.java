// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.leader;

import dev.muster.server.leadership.Evidence;
import dev.muster.server.raft.replication.CommitProgress.Follower;
import dev.muster.server.raft.timeout.CongestionDetector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Detects that the links of a leader are so congested that it cannot confirm reads and renewals in time. Proposes
 * successors only if a follower has reported fast links to a majority without the leader ({@code FollowerLinkSurvey}),
 * because an election would not help otherwise. Confined to one thread.
 */
public final class CongestedLeader {
    /**
     * If there was {@link CongestionDetector} when this node was elected, later congestion counts as inherited from the
     * previous leader until there has been none for this time. A leader waits longer before it steps down for an
     * inherited fault, because the last election has not cured it.
     */
    static final Duration CALM = Duration.ofMinutes(10);

    private final String self;
    private final Duration limit;
    private final CongestionDetector congestion;
    private final LongSupplier nanos;

    private boolean isNewLeader = true;
    private long inheritedUntil;
    private volatile boolean confirmsLate;

    /** Creates a detector. {@code limit} is the configured maximum election timeout. */
    public CongestedLeader(String self, Duration limit, CongestionDetector congestion, LongSupplier nanos) {
        this.self = self;
        this.limit = limit;
        this.congestion = congestion;
        this.nanos = nanos;
        this.inheritedUntil = nanos.getAsLong();
    }

    /** Called in place of {@link #check} while this node does not lead. */
    void onFollowing() {
        isNewLeader = true;
        confirmsLate = false;
    }

    /**
     * Whether the last check found congestion, and no timely confirmation of the leadership by a majority. Thread-safe.
     */
    public boolean confirmsLate() {
        return confirmsLate;
    }

    /**
     * Returns evidence of a fault if there is congestion and no majority has confirmed the leadership within the configured maximum
     * election timeout. {@code unconfirmedNanos} returns the age of the newest request that a majority has answered.
     */
    Optional<Evidence> check(LongSupplier unconfirmedNanos, Supplier<List<Follower>> others) {
        long now = nanos.getAsLong();
        boolean isInherited = isNewLeader || now - inheritedUntil < 0;
        isNewLeader = false;
        if (isInherited && congestion.isPresent()) {
            inheritedUntil = now + CALM.toNanos();
        }
        confirmsLate = congestion.isPresent() && unconfirmedNanos.getAsLong() > limit.toNanos();
        if (!confirmsLate) {
            return Optional.empty();
        }
        List<Follower> followers = others.get();
        List<String> answering = followers.stream()
                .filter(Follower::answers)
                .map(follower -> follower.peer().node())
                .toList();
        boolean electionHelps = congestion.betterLinks().areOffered() && answering.size() > (followers.size() + 1) / 2;
        return Optional.of(Evidence.of(
                        describe(followers),
                        electionHelps ? answering : List.of(),
                        "no majority of the others has better links")
                .inherited(isInherited));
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
