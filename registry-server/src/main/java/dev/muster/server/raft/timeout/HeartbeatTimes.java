// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The heartbeat intervals of a leader. Heartbeats are frequent for a while after each entry, so that followers detect a
 * lost leader quickly when writers are waiting. An idle cluster does not pay for that. Immutable; all times are in
 * nanoseconds.
 *
 * @param idle the interval of heartbeats
 * @param busy the interval within {@code busyFor} after an entry
 */
public record HeartbeatTimes(long idle, long busy, long busyFor) {
    private static final long SHORTEST = TimeUnit.MILLISECONDS.toNanos(50);

    public static HeartbeatTimes of(Duration electionTimeout) {
        long timeout = electionTimeout.toNanos();
        return new HeartbeatTimes(timeout / 2, Math.min(timeout / 2, Math.max(SHORTEST, timeout / 10)), 2 * timeout);
    }

    /** The heartbeat interval of a leader whose last entry was {@code sinceEntry} ago. */
    public long interval(long sinceEntry) {
        return sinceEntry < busyFor ? busy : idle;
    }

    /**
     * The time within which a follower expects the next message, if the previous one arrived {@code sinceEntry} after
     * the last entry.
     */
    public long expected(long sinceEntry) {
        return sinceEntry < busyFor - idle ? busy : idle;
    }
}
