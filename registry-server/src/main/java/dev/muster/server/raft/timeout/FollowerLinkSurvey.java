// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import dev.muster.server.replica.Peer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Finds out during {@link CongestionDetector} whether an election would help: each follower times a large ping to the other
 * followers. If a follower has fast links to a majority without the leader, it reports that to all members, as an offer
 * to replace the leader. Thread-safe.
 */
public final class FollowerLinkSurvey {
    /** The interval between surveys. It is long because the pings add to the load of slow links. */
    public static final Duration INTERVAL = Duration.ofSeconds(4);

    private static final Duration VALID = INTERVAL.plusSeconds(2);

    private final long quickNanos;
    private final LongSupplier nanos;
    private volatile long nextSurvey;
    private volatile long ownUntil;
    private volatile long offeredUntil;

    public FollowerLinkSurvey(Duration electionTimeout, LongSupplier nanos) {
        this.quickNanos = electionTimeout.toNanos() / 10 * 3;
        this.nanos = nanos;
        long now = nanos.getAsLong();
        nextSurvey = now;
        ownUntil = now;
        offeredUntil = now;
    }

    /** Pings the other followers, if that is due. Runs {@code offer} when enough of them have answered quickly. */
    public void survey(List<Peer> followers, Function<Peer, CompletableFuture<?>> largePing, Runnable offer) {
        long start = nanos.getAsLong();
        if (start - nextSurvey < 0) {
            return;
        }
        nextSurvey = start + INTERVAL.toNanos();
        // The number of quick answers still needed. Together with this node, they have to form a majority of all
        // members, including the leader.
        AtomicInteger missing = new AtomicInteger((followers.size() + 2) / 2);
        for (Peer follower : followers) {
            var _ = largePing.apply(follower).thenRun(() -> {
                if (nanos.getAsLong() - start <= quickNanos && missing.decrementAndGet() == 0) {
                    ownUntil = start + VALID.toNanos();
                    offer.run();
                }
            });
        }
    }

    /** Whether this follower has recently measured quick links to a majority without the leader. */
    public boolean areOwn() {
        return nanos.getAsLong() - ownUntil < 0;
    }

    public void onOffer() {
        offeredUntil = nanos.getAsLong() + VALID.toNanos();
    }

    /** Whether another member has recently reported quick links to a majority without the leader. */
    public boolean areOffered() {
        return nanos.getAsLong() - offeredUntil < 0;
    }
}
