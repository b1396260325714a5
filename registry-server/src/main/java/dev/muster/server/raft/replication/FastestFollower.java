// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Finds the follower that answers first. A leader of three nodes needs only this one for a majority, so the other one can be asked
 * later and less often. The choice affects only when requests are sent, never what counts as a majority.
 *
 * <p>Requests have increasing numbers. A follower is chosen when it is the first to answer a request, so the other
 * follower takes over as soon as it overtakes the chosen one. A choice expires after {@link #TENURE}; both followers
 * then get the next request at the same time. Thread-safe.
 *
 * <p>Asking the slower follower less often pays because messages are most of the cost of an entry or a read barrier.
 * That follower must not lag much, though, because its watches and reads wait for the entries. The alternative, to save
 * thread switches inside Ratis, would need reflection in each write.
 */
final class FastestFollower {
    static final Duration TENURE = Duration.ofSeconds(1);

    private static final int MEMBERS = 3;

    private final Supplier<RaftConfiguration> configuration;
    private final LongSupplier nanoClock;

    @GuardedBy("this")
    private long highestAnswered;

    private volatile @Nullable Choice choice;

    private record Choice(RaftPeerId follower, long sinceNanos) {}

    FastestFollower(Supplier<RaftConfiguration> configuration, LongSupplier nanoClock) {
        this.configuration = configuration;
        this.nanoClock = nanoClock;
    }

    /** The follower with which the leader has a majority; null if all have to be asked at once. */
    @Nullable
    RaftPeerId get() {
        Choice current = choice;
        return current != null && !isOver(current) && suffices(current.follower) ? current.follower : null;
    }

    /** Whether a majority can be reached without this follower, as long as the fastest one answers. */
    boolean isSpare(RaftPeerId follower) {
        RaftPeerId fastest = get();
        return fastest != null && !fastest.equals(follower);
    }

    /** Records that a follower has answered the requests from {@code first} to {@code last}. */
    synchronized void onAnswer(RaftPeerId follower, long first, long last) {
        Choice current = choice;
        if (first > highestAnswered && (current == null || isOver(current) || !current.follower.equals(follower))) {
            choice = new Choice(follower, nanoClock.getAsLong());
        }
        highestAnswered = Math.max(highestAnswered, last);
    }

    /** Forgets all answers, because a term begins. */
    synchronized void reset() {
        highestAnswered = 0;
        choice = null;
    }

    private boolean isOver(Choice current) {
        return nanoClock.getAsLong() - current.sinceNanos >= TENURE.toNanos();
    }

    private boolean suffices(RaftPeerId follower) {
        RaftConfiguration members = configuration.get();
        return members.getPreviousPeers().isEmpty()
                && members.getCurrentPeers().size() == MEMBERS
                && members.getPeer(follower, RaftPeerRole.FOLLOWER) != null;
    }
}
