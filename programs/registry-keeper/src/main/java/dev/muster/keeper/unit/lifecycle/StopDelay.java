// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import java.time.Duration;
import java.time.Instant;

/**
 * Deadlines that delay the stop of a process, for its diagnostics bundle or for a step of a deployment. No I/O; not
 * thread-safe.
 */
public final class StopDelay {
    /**
     * Time allowed for a diagnostics bundle once the JVM has answered. It is long, because each command takes seconds
     * if the JVM does little but collect garbage.
     */
    private static final Duration TIME_FOR_A_BUNDLE = Duration.ofMinutes(1);

    private Instant keptUntil = Instant.MIN;
    private Instant sparedUntil = Instant.MIN;

    /** Delays the end of a drained or hung process. */
    public void keepUntil(Instant end) {
        keptUntil = end;
    }

    public void release() {
        keptUntil = Instant.MIN;
    }

    boolean isKept(Instant now) {
        return now.isBefore(keptUntil);
    }

    /** Gives a JVM time for a heap dump: until {@code end}, it is neither declared hung nor killed for a hang. */
    public void spareUntil(Instant end) {
        sparedUntil = end;
    }

    public boolean isSpared(Instant now) {
        return now.isBefore(sparedUntil);
    }

    /**
     * Extends the deadlines to allow for a heap dump, once the JVM has answered the first command. Expired deadlines
     * stay expired.
     */
    public void extendForDump(Instant bundleStart, Instant now) {
        Instant later = bundleStart.plus(TIME_FOR_A_BUNDLE);
        sparedUntil = extended(sparedUntil, later, now);
        keptUntil = extended(keptUntil, later, now);
    }

    private static Instant extended(Instant end, Instant later, Instant now) {
        return now.isBefore(end) && later.isAfter(end) ? later : end;
    }
}
