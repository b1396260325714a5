// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import dev.muster.testing.history.History;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Judges whether writes go on in time. On an overloaded machine, time counts only with the share that a thread gets of
 * a processor, but at least with a third. Stateless.
 */
final class Liveness {
    static final Duration BOUND = Duration.ofSeconds(6);
    private static final int MAX_STRETCH = 3;
    private static final Duration STEP = Duration.ofMillis(50);

    private Liveness() {}

    /** Waits until a write that begins from now on is acknowledged. Returns false at the end of the bound. */
    static boolean writesGoOn(History history) {
        long start = System.nanoTime();
        double stepsLeft = (double) BOUND.dividedBy(STEP);
        while (!history.hasAcknowledgedWriteSince(start)) {
            if (stepsLeft <= 0) {
                return false;
            }
            // Counts steps instead of time, so that a pause of the whole machine costs only one.
            LockSupport.parkNanos(STEP.toNanos());
            stepsLeft -= Math.max(1.0 / MAX_STRETCH, shareOfProcessor());
        }
        return true;
    }

    private static double shareOfProcessor() {
        try {
            int runnable =
                    Integer.parseInt(Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3]);
            return Math.min(1, (double) Runtime.getRuntime().availableProcessors() / runnable);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
