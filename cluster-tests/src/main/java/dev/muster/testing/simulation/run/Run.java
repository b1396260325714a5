// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.testing.check.Violation;
import dev.muster.testing.simulation.kernel.Scheduler;
import dev.muster.testing.simulation.kernel.Trace;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What has come of one seed.
 *
 * @param violations the violated guarantees, the earliest first
 * @param crash the exception that has ended the run early
 */
public record Run(
        long seed,
        Duration virtualTime,
        Map<String, Long> counts,
        Trace trace,
        List<Violation> violations,
        @Nullable Throwable crash) {
    private static final int SHOWN_LINES = 60;
    private static final int SHOWN_VIOLATIONS = 5;

    /** Runs the simulation on this thread. A detailed trace has each message, and changes nothing else. */
    public static Run of(long seed, boolean detailed) {
        Scheduler scheduler = new Scheduler(seed, new Trace(detailed));
        List<Violation> violations = List.of();
        Throwable crash = null;
        LogCapture.begin(scheduler);
        try {
            violations = new Scenario(scheduler).run();
        } catch (RuntimeException | AssertionError e) {
            crash = e;
        } finally {
            LogCapture.end();
        }
        return new Run(
                seed, Duration.ofNanos(scheduler.nanoTime()), scheduler.counts(), scheduler.trace(), violations, crash);
    }

    public boolean hasPassed() {
        return crash == null && violations.isEmpty();
    }

    /** What has gone wrong, one line for each finding. */
    public List<String> findings() {
        return crash != null
                ? List.of(crash.toString())
                : violations.stream()
                        .limit(SHOWN_VIOLATIONS)
                        .map(found -> String.format(
                                Locale.ROOT,
                                "%s at %.3f s, %s: %s",
                                found.guarantee().title(),
                                found.at() / 1e9,
                                found.where(),
                                found.text()))
                        .toList();
    }

    /** The lines of the trace that lead to the first finding. */
    public List<String> lastLines() {
        List<String> lines = trace.linesUntil(
                violations.isEmpty() ? Long.MAX_VALUE : violations.get(0).at());
        return lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size());
    }
}
