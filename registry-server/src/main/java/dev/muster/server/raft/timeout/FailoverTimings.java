// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.timeout;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long a failover takes: the time since the last contact with a leader and since the start of the
 * election. A new leader stores both in the first command of its term. Thread-safe.
 */
public final class FailoverTimings {
    private static final long NEVER = Long.MIN_VALUE;

    private final LongSupplier nanos;

    @GuardedBy("this")
    private long lastContact = NEVER;

    @GuardedBy("this")
    private long electionStart = NEVER;

    @GuardedBy("this")
    private long lastEntries = NEVER;

    public FailoverTimings(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Called for each message of a leader. It ends an election of this node. */
    public synchronized void onLeaderContact() {
        lastContact = nanos.getAsLong();
        electionStart = NEVER;
    }

    /** Called for each message of a leader that contains log entries, before {@link #onLeaderContact}. */
    public synchronized void onEntries() {
        lastEntries = nanos.getAsLong();
    }

    /**
     * The time between the leader's last message with log entries and its last message of any kind, in nanoseconds;
     * {@code Long.MAX_VALUE} if one of them is unknown.
     */
    public synchronized long sinceEntriesNanos() {
        return lastEntries == NEVER || lastContact == NEVER ? Long.MAX_VALUE : lastContact - lastEntries;
    }

    /** Called for each vote request of this node. The first one starts the election. */
    public synchronized void onVoteRequested() {
        if (electionStart == NEVER) {
            electionStart = nanos.getAsLong();
        }
    }

    /** The time since the last contact with a leader; 0 if there was none. */
    public synchronized int silenceMillis() {
        return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(silenceNanos()));
    }

    /** The time since the last contact with a leader, in nanoseconds; 0 if there was none. */
    public synchronized long silenceNanos() {
        return lastContact == NEVER ? 0 : Math.max(0, nanos.getAsLong() - lastContact);
    }

    /** The time since this node started the election; 0 if there is none. */
    public synchronized int electionMillis() {
        return millisSince(electionStart);
    }

    /** Clears both times. Called when this node has become the leader. */
    public synchronized void reset() {
        lastContact = NEVER;
        electionStart = NEVER;
    }

    private int millisSince(long start) {
        long millis = start == NEVER ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - start);
        return (int) Math.min(Integer.MAX_VALUE, Math.max(0, millis));
    }
}
