// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The election timeouts of this node: the configured ones, or longer ones while the machine or the network is overloaded.
 *
 * <p>On an overloaded machine, a living leader can be silent for longer than the configured timeout. Its followers then
 * elect another one, which fails in the same way, and no write succeeds. Two observations indicate such an overload:
 * frequent elections, or frequent pauses of this process. The timeouts then become four times as long, repeatedly, up
 * to {@link #LONGEST}. They are halved every 30 s while the leader is heard often enough for the shorter ones.
 * {@link CongestionDetector} lengthens them, too, but only while it lasts.
 *
 * <p>The thresholds for elections and pauses are higher than the numbers that failing nodes, restarts and faulty
 * networks cause. Thread-safe.
 */
public final class ElectionTimeouts {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeouts.class);

    /** The limit of the longer timeouts. Clients wait that long if the leader hangs on an overloaded machine. */
    static final Duration LONGEST = Duration.ofSeconds(12);

    static final Duration CALM = Duration.ofSeconds(30);

    private static final int GROWTH = 4;

    /**
     * The safety margin for shortening the timeouts: they are halved only if the halved minimum exceeds this multiple
     * of the longest recent gap in the contact with the leader.
     */
    private static final int MARGIN = 3;

    private final Duration configuredMin;
    private final Duration configuredMax;
    private final LongSupplier nanos;
    private final int maxFactor;
    private final CongestionDetector congestion;

    @GuardedBy("this")
    private final Frequency elections = new Frequency(10, Duration.ofSeconds(30));

    @GuardedBy("this")
    private final Frequency pauses = new Frequency(5, Duration.ofSeconds(10));

    @GuardedBy("this")
    private long term;

    @GuardedBy("this")
    private long longestSilence;

    @GuardedBy("this")
    private long calmSince;
    /**
     * The factor by which the configured timeouts are lengthened; a power of two. Ratis reads minimum and maximum one
     * after the other, and the factor can be halved in between: the maximum is then still not below the minimum.
     */
    private volatile int factor = 1;

    public ElectionTimeouts(Duration min, Duration max, LongSupplier nanos) {
        this.configuredMin = min;
        this.configuredMax = max;
        this.nanos = nanos;
        this.congestion = new CongestionDetector(min, nanos);
        this.maxFactor = (int) Math.max(1, Long.highestOneBit(LONGEST.toMillis() / max.toMillis()));
        this.calmSince = nanos.getAsLong();
    }

    /** Counts events in a sliding time window and compares them with a limit. */
    private static final class Frequency {
        private final int limit;
        private final long window;
        private final Deque<Long> times = new ArrayDeque<>();

        private Frequency(int limit, Duration window) {
            this.limit = limit;
            this.window = window.toNanos();
        }

        /** Adds one occurrence. Returns whether there were more than the limit within the window. */
        private boolean isExceededAt(long now) {
            times.add(now);
            while (times.size() > limit + 1 || now - times.element() > window) {
                times.remove();
            }
            return times.size() > limit;
        }
    }

    /** A follower starts an election after a silence of a random length between this time and {@link #max()}. */
    public Duration min() {
        return configuredMin.multipliedBy(currentFactor());
    }

    /** The time after which a follower starts an election at the latest, and after which a leader without a majority steps down. */
    public Duration max() {
        return configuredMax.multipliedBy(currentFactor());
    }

    /**
     * The time without a message of the leader after which a follower considers the leader lost. Congestion does not
     * lengthen this time if the follower has fast links to a majority without the leader.
     */
    public Duration patienceWithLeader() {
        return congestion.betterLinks().areOwn() ? configuredMax.multipliedBy(factor) : max();
    }

    /** Whether the timeouts are longer than configured. */
    public boolean areLonger() {
        return currentFactor() > 1;
    }

    private int currentFactor() {
        return Math.max(factor, Math.min(maxFactor, congestion.factor()));
    }

    public CongestionDetector congestion() {
        return congestion;
    }

    /**
     * Whether a follower that has not heard its leader for this time has to keep waiting because of congestion, and
     * must not ask for pre-votes. This check is needed because the election timer of Ratis may have started before the
     * congestion, with the shorter configured timeout.
     */
    public boolean awaitsSlowLeader(long silenceNanos) {
        return congestion.isPresent()
                && silenceNanos > 0
                && silenceNanos < patienceWithLeader().toNanos();
    }

    /**
     * Lengthens or shortens the timeouts according to these observations. Called periodically by the
     * {@code CheckTimer}.
     *
     * @param currentTerm the term of this node
     * @param silence how long this node has not heard its leader, or, as the leader, a majority, in nanoseconds
     * @param pause how long the calling thread was idle before this call, in nanoseconds. If this is much longer than
     *     the interval of the checks, the process was paused
     */
    public synchronized void check(long currentTerm, long silence, long pause) {
        long now = nanos.getAsLong();
        longestSilence = Math.max(longestSilence, Math.max(silence, pause));
        if (pause >= configuredMin.toNanos() && pauses.isExceededAt(now)) {
            lengthen("this process is paused repeatedly");
        }
        if (currentTerm > term && elections.isExceededAt(now)) {
            lengthen("elections follow one another");
        }
        term = currentTerm;
        if (factor > 1 && now - calmSince > CALM.toNanos()) {
            shortenIfPossible(now);
        }
    }

    /**
     * Lengthens the timeouts. After an earlier increase it waits for one full timeout, because an election needs that
     * long to succeed.
     */
    @GuardedBy("this")
    private void lengthen(String reason) {
        long now = nanos.getAsLong();
        if (factor == maxFactor) {
            startCalm(now);
        } else if (factor == 1 || now - calmSince > max().toNanos()) {
            factor = Math.min(maxFactor, GROWTH * factor);
            startCalm(now);
            LOG.warn(
                    "{}: the machine or the network is overloaded. This node now waits up to {} ms for a leader",
                    reason,
                    max().toMillis());
        }
    }

    @GuardedBy("this")
    private void shortenIfPossible(long now) {
        boolean possible = longestSilence * MARGIN < min().toNanos() / 2;
        startCalm(now);
        if (possible) {
            factor /= 2;
            LOG.info(
                    "messages of the leader arrive in time again: this node waits up to {} ms for a leader",
                    max().toMillis());
        }
    }

    @GuardedBy("this")
    private void startCalm(long now) {
        calmSince = now;
        longestSilence = 0;
    }
}
