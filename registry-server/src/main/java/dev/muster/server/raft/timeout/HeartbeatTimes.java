// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How often a leader is heard. Heartbeats are frequent for a while after each entry, so that followers soon miss a
 * leader for which writers wait. An idle cluster does not pay for that. Immutable; all times are in nanoseconds.
 *
 * @param idle the interval of heartbeats
 * @param busy the interval within {@code busyFor} after an entry
 */
public record HeartbeatTimes(long idle, long busy, long busyFor) {
    /** Below this level, the leader may have a release that knows only the idle interval. */
    public static final int FEATURE_LEVEL = 6;

    private static final long SHORTEST = TimeUnit.MILLISECONDS.toNanos(50);

    public static HeartbeatTimes of(Duration electionTimeout) {
        long timeout = electionTimeout.toNanos();
        return new HeartbeatTimes(timeout / 2, Math.min(timeout / 2, Math.max(SHORTEST, timeout / 10)), 2 * timeout);
    }

    /** The interval that a leader keeps, so long after its last entry. */
    public long interval(long sinceEntry) {
        return sinceEntry < busyFor ? busy : idle;
    }

    /** The time within which a follower expects the next message, after one that came so long after the last entry. */
    public long expected(long sinceEntry) {
        return sinceEntry < busyFor - idle ? busy : idle;
    }
}
