// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.support.Seeds;
import dev.muster.support.Verdict;
import dev.muster.testing.simulation.kernel.Scheduler;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Runs a course for consecutive seeds, and reports a failure with its seed and the end of its trace. Stateless. */
final class SeededRuns {
    private static final int TRACE_LINES = 60;

    private SeededRuns() {}

    /** Runs several seeds at a time. {@code -Dsimulation.seeds} replaces their number. */
    static void run(int seeds, Consumer<Scheduler> course) {
        long first = Seeds.of("simulation.seed");
        LongStream.range(first, first + Integer.getInteger("simulation.seeds", seeds))
                .parallel()
                .forEach(seed -> runSeed(seed, course));
    }

    private static void runSeed(long seed, Consumer<Scheduler> course) {
        Scheduler scheduler = new Scheduler(seed);
        LogCapture.begin(scheduler);
        try {
            course.accept(scheduler);
        } catch (AssertionError | RuntimeException e) {
            List<String> trace = scheduler.trace().lines();
            String end = String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
            throw new Verdict("-Dsimulation.seed=" + seed + ": " + e + "\n" + end, e);
        } finally {
            LogCapture.end();
        }
    }
}
