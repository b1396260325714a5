// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import java.time.Duration;

/**
 * The history and backoff of one kind of fault on this node. Some faults show only while a node leads, so a follower cannot know
 * whether they are over. After a step-down the node therefore counts as unfit during a backoff, and does not step down for that fault
 * again. The backoff doubles until the fault is forgotten. All times are monotonic nanoseconds. Not thread-safe.
 *
 * <p>The backoff is at most 10 minutes, or 4 hours after a slow disk or congestion. {@code muster leader transfer}
 * ignores it. If the fault remains, that command warns, and the node steps down again.
 */
final class FaultBackoff {
    /** A fault is forgotten when it has not shown for this time and one further backoff. */
    static final Duration RECENT = Duration.ofMinutes(30);

    /** The longest gap between two observations of a fault that belong to one episode. */
    private static final Duration EPISODE_GAP = Duration.ofSeconds(10);

    private final StepDownReason fault;
    private long backoff;
    private long backoffEnd;
    private long stepDownTerm = -1;
    private long lastSeen;
    private long episodeStart;
    private long episodeTerm = -1;
    private boolean hasReportedStay;

    FaultBackoff(StepDownReason fault, long now) {
        this.fault = fault;
        this.backoffEnd = now;
        this.lastSeen = now;
    }

    void onSeen(long now) {
        if (now - lastSeen > EPISODE_GAP.toNanos()) {
            episodeTerm = -1;
        }
        lastSeen = now;
    }

    void onStepDown(long term, long now) {
        stepDownTerm = term;
        backoff = backoff == 0
                ? fault.firstBackoff().toNanos()
                : Math.min(2 * backoff, fault.longestBackoff().toNanos());
        backoffEnd = now + backoff;
    }

    boolean isInBackoff(long now) {
        return now - backoffEnd < 0;
    }

    /** Whether this node has already tried to step down in this term. If it still leads the term, that attempt has failed. */
    boolean hasTriedIn(long term) {
        return term == stepDownTerm;
    }

    boolean isForgotten(long now) {
        return Math.min(now - lastSeen, now - backoffEnd) > RECENT.toNanos() + backoff;
    }

    /**
     * Returns how long the current episode (an uninterrupted occurrence of the fault) has lasted while this node leads this term.
     * The first call in an episode starts the measurement.
     */
    Duration episode(long term, long now) {
        if (term != episodeTerm) {
            episodeTerm = term;
            episodeStart = now;
            hasReportedStay = false;
        }
        return Duration.ofNanos(now - episodeStart);
    }

    /**
     * Whether to report that this node remains the leader despite the fault. Returns true once per uninterrupted occurrence of
     * the fault.
     */
    boolean takeReport() {
        boolean isFirst = !hasReportedStay;
        hasReportedStay = true;
        return isFirst;
    }
}
