// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

import java.time.Duration;
import java.time.Instant;

/** The waits that keep a process alive, for its bundle or for a step of a deployment. No I/O; not thread-safe. */
public final class StopDelay {
    /** In a JVM that does little but collect garbage, each command for a bundle takes seconds. */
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

    /** Gives a JVM time for a heap dump: it does not begin to count as hung, and is not killed as such. */
    public void spareUntil(Instant end) {
        sparedUntil = end;
    }

    public boolean isSpared(Instant now) {
        return now.isBefore(sparedUntil);
    }

    /** The JVM has given the first answer for its bundle, so a heap dump is worth a longer wait. Renews no wait that has ended. */
    public void extendForDump(Instant bundleStart, Instant now) {
        Instant later = bundleStart.plus(TIME_FOR_A_BUNDLE);
        sparedUntil = extended(sparedUntil, later, now);
        keptUntil = extended(keptUntil, later, now);
    }

    private static Instant extended(Instant end, Instant later, Instant now) {
        return now.isBefore(end) && later.isAfter(end) ? later : end;
    }
}
