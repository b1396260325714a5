// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import dev.muster.testing.check.Violation;
import dev.muster.testing.history.History;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Judges whether writes go on in time, and keeps the longest pause. On an overloaded machine, time counts only with the share that a
 * thread gets of a CPU, but at least with a third. Not thread-safe.
 */
final class Liveness {
    static final Duration BOUND = Duration.ofSeconds(6);
    private static final int MAX_STRETCH = 3;
    private static final Duration STEP = Duration.ofMillis(50);

    private final History history;
    private final List<Violation> violations = new ArrayList<>();
    private Duration longestPause = Duration.ZERO;

    Liveness(History history) {
        this.history = history;
    }

    /**
     * Waits until a write that begins from now on is acknowledged. Records a violation and returns false at the end of the bound.
     *
     * @param situation completes the sentence "no write was acknowledged"
     */
    boolean requireWrite(Duration bound, String situation) {
        long start = System.nanoTime();
        boolean inTime = awaitWrite(start, bound);
        Duration pause = Duration.ofNanos(System.nanoTime() - start);
        if (pause.compareTo(longestPause) > 0) {
            longestPause = pause;
        }
        if (!inTime) {
            violations.add(new Violation(
                    Violation.Guarantee.PROGRESS,
                    "no write was acknowledged " + situation + " for " + pause.toMillis() + " ms (expected: within "
                            + bound.toSeconds() + " s, because a connected majority exists)",
                    System.nanoTime(),
                    "writer-0"));
        }
        return inTime;
    }

    /** Waits until a write that began after {@code start} is acknowledged. Returns false at the end of the bound. */
    boolean awaitWrite(long start, Duration bound) {
        double stepsLeft = (double) bound.dividedBy(STEP);
        while (!history.hasAcknowledgedWriteSince(start)) {
            if (stepsLeft <= 0) {
                return false;
            }
            // Counts steps instead of time, so that a pause of the whole machine costs only one.
            LockSupport.parkNanos(STEP.toNanos());
            stepsLeft -= Math.max(1.0 / MAX_STRETCH, shareOfCpu());
        }
        return true;
    }

    List<Violation> violations() {
        return List.copyOf(violations);
    }

    /** Returns the longest time that {@link #requireWrite} has waited. */
    Duration longestPause() {
        return longestPause;
    }

    private static double shareOfCpu() {
        try {
            int runnable =
                    Integer.parseInt(Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3]);
            return Math.min(1, (double) Runtime.getRuntime().availableProcessors() / runnable);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
