// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Suspends expiries while renewals cannot reach the leader. Silence alone does not show that: the only client may have
 * died. Confined to the event loop.
 */
final class ExpiryPause {
    /** Expiries go on this long after the begin of a fault. The next pause needs the same time without the fault. */
    static final Duration LONGEST = Duration.ofMinutes(1);

    /** A fault is noticed within this time. */
    private static final Duration DETECTION = Duration.ofSeconds(5);

    private final BooleanSupplier isUnreachable;
    private boolean hasFault;
    private boolean isPaused;
    private long begun;
    private long pausedSince;
    private long lastSeen;

    ExpiryPause(BooleanSupplier isUnreachable) {
        this.isUnreachable = isUnreachable;
    }

    /** Called at each tick. At the end of a pause each lease gets the lost time back. */
    boolean delaysExpiries(Deadlines deadlines, long now) {
        boolean isFaulty = isUnreachable.getAsBoolean();
        if (isFaulty) {
            if (!hasFault || now - lastSeen > LONGEST.toNanos()) {
                begun = now;
            }
            hasFault = true;
            lastSeen = now;
        }
        boolean wasPaused = isPaused;
        isPaused = isFaulty && now - begun < LONGEST.toNanos();
        if (!wasPaused) {
            pausedSince = now;
        } else if (!isPaused) {
            deadlines.refund(now - pausedSince + DETECTION.toNanos(), now);
        }
        return isPaused;
    }
}
