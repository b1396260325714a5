// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Suspends lease expiry while renewals cannot reach the leader. The caller has to detect that condition: a lack of renewals does
 * not prove it, because the only client may have died. Confined to the event loop.
 */
final class ExpiryPause {
    /**
     * The longest pause: expiries resume this long after a fault has begun. Another pause is possible only after the fault has
     * been absent for the same time.
     */
    static final Duration LONGEST = Duration.ofMinutes(1);

    /** The longest time that it takes to detect a fault. At the end of a pause, leases are extended by this time plus the pause. */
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

    /** Whether expiries are paused. Called at each tick. At the end of a pause, each lease is extended by the lost time. */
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
