// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.core.lock.LockHold;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the current holder may still hold one lock, on the leader's monotonic clock and within one term. Confined to
 * the event loop.
 */
final class HoldTimer {
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * Bounds of the interval at which the remaining time of a kept lock (one with a fixed end that renewals do not move) is
     * written to the log. The interval is normally a twentieth of the remaining time. A leader change extends the lock by at most
     * one interval.
     */
    private static final long MIN_COUNT_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_COUNT_INTERVAL = TimeUnit.SECONDS.toNanos(10);

    private @Nullable LockHold hold;
    private long deadline;
    private long nextCount;

    /**
     * Updates the timer with the hold in the current state. The timer restarts with the full ttl if the hold is new, or if its
     * holder has set a new fixed end.
     */
    void follow(@Nullable LockHold current, long now) {
        LockHold before = hold;
        hold = current;
        if (current != null
                && (before == null
                        || before.incarnation() != current.incarnation()
                        || before.keepSequence() != current.keepSequence())) {
            deadline = now + current.ttlMillis() * MILLISECOND;
            counted(now);
        }
    }

    /**
     * Extends the hold to one ttl after {@code arrival}, unless it has a fixed end. Returns for how many nanoseconds after
     * {@code arrival} the hold is guaranteed to last, even if the leader changes.
     */
    long renew(long arrival) {
        if (hold == null) {
            return 0;
        }
        long ttl = hold.ttlMillis() * MILLISECOND;
        if (!hold.kept()) {
            deadline = Math.max(deadline, arrival + ttl);
        }
        return Math.min(ttl, deadline - arrival);
    }

    boolean hasHold() {
        return hold != null;
    }

    boolean isOver(long now) {
        return hold != null && now >= deadline;
    }

    /** Whether a command is due: the hold has expired, or it has a fixed end and its remaining time should be written to the log again. */
    boolean isDue(long now) {
        return isOver(now) || (hold != null && hold.kept() && now >= nextCount);
    }

    /** The remaining time, rounded up, so that it is 0 only if the hold is over. */
    int remainingMillis(long now) {
        return hold == null ? 0 : (int) ((Math.max(0, deadline - now) + MILLISECOND - 1) / MILLISECOND);
    }

    /** Records that the remaining time was replicated now, and schedules the next update. */
    void counted(long now) {
        nextCount = now + Math.max(MIN_COUNT_INTERVAL, Math.min(MAX_COUNT_INTERVAL, (deadline - now) / 20));
    }

    /** The validity to report to the holder: 0.1% less than the real one, to allow for clock drift between machines. */
    static int validMillis(long nanos) {
        return (int) (Math.max(0, nanos - nanos / 1_000) / MILLISECOND);
    }
}
